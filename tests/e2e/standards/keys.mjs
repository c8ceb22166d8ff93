// Makes the keys of a hospital's system: its private ones in the first file, the public ones as huren reads them in the second.
import { writeFileSync } from 'node:fs';
import * as jose from 'jose';

const keys = {}, open = [];
for (const alg of ['ES384', 'RS384']) {
    const pair = await jose.generateKeyPair(alg, { extractable: true });
    keys[alg] = await jose.exportJWK(pair.privateKey);
    open.push({ ...(await jose.exportJWK(pair.publicKey)), kid: alg, use: 'sig', alg });
}
writeFileSync(process.argv[2], JSON.stringify(keys));
writeFileSync(process.argv[3], JSON.stringify({ 'https://his.example': { keys: open } }));

// A hospital's system that speaks CDS Hooks 2.0: its calls are those of @medplum/core, its tokens are signed by jose.
// usage: node hooks.mjs URL TOKEN CARD KEYS
import { readFileSync } from 'node:fs';
import { randomUUID } from 'node:crypto';
import { MedplumClient } from '@medplum/core';
import * as jose from 'jose';

const [url, token, card, keys] = process.argv.slice(2);
const outside = 'https://huren.example'; // public_url
// Behind a proxy, a browser posts the ticket of a link and keeps the page's cookie.
async function openLink(card) {
    const link = new URL(card.links[0].url);
    const opened = await fetch(`${link.origin === outside && url}/open`, { method: 'POST', body: `ticket=${link.hash.slice(1)}`, redirect: 'manual' });
    return fetch(url + opened.headers.get('location'), { headers: { cookie: opened.headers.get('set-cookie').split(';')[0] } });
}
let failed = 0;
const check = (what, good, seen) => {
    if (!good) {
        failed += 1;
        console.log(`FAILED: ${what}: ${JSON.stringify(seen)?.slice(0, 1500)}`);
    }
};
const patient = { resourceType: 'Patient', id: 'p1', name: [{ text: '欧阳测试' }], gender: 'female', birthDate: '1950-01-01',
    identifier: [{ system: 'urn:oid:2.16.156.10011.1.3', value: card }] };
const order = (id, text, coding) => ({ resource: { resourceType: 'ServiceRequest', id, status: 'draft', intent: 'order',
    subject: { reference: 'Patient/p1' }, code: { text, coding } } });
const draftOrders = { resourceType: 'Bundle', type: 'collection', entry: [
    order('o1', '血钾', [{ system: 'http://loinc.org', code: '2823-3' }]), order('o2', '尿酸'), order('o3', '电解质'),
    { resource: { resourceType: 'MedicationRequest', id: 'm1', status: 'draft', intent: 'order', subject: { reference: 'Patient/p1' } } }] };

// What the specification asks of each card.
function checkCards(answer) {
    check('cards', Array.isArray(answer.cards), answer);
    for (const c of answer.cards) {
        check('summary', c.summary && [...c.summary].length < 140, c);
        check('indicator', ['info', 'warning', 'critical'].includes(c.indicator) && c.source.label, c);
        check('selectionBehavior', !c.suggestions || c.selectionBehavior === 'at-most-one', c);
        check('overrideReasons', !c.overrideReasons || c.overrideReasons.every((r) => r.code && r.system && r.display), c);
        const empty = (v) => v === null || v === '' || (typeof v === 'object' && (Object.keys(v).length === 0 || Object.values(v).some(empty)));
        check('no empty value', !empty(c), c);
    }
    return answer.cards;
}

// ---- the calls of a client that others wrote ----
const client = new MedplumClient({ baseUrl: `${url}/`, fetch: (to, options) => fetch(to, options), cdsServicesUrl: `${url}/cds-services`, accessToken: token });
const { services } = await client.getCdsServices();
check('three services', services.map((s) => s.hook).join() === 'patient-view,order-select,order-sign', services);
check('both order hooks are one service', services[1].id === services[2].id, services);
const context = { userId: 'Practitioner/d7', patientId: 'p1', encounterId: 'e1', draftOrders };
const encounter = { resourceType: 'Encounter', id: 'e1', status: 'in-progress', class: { code: 'AMB' } };
const call = (hook, more, prefetch = { patient, encounter }) => client.callCdsService(services.find((s) => s.hook === hook).id,
    { hook, hookInstance: randomUUID(), context: { ...context, ...more }, prefetch });

const view = checkCards(await call('patient-view', { draftOrders: undefined }));
check('patient-view tells of reports', view.length === 1 && view[0].detail.includes('钾'), view);
const cards = checkCards(await call('order-sign'));
check('a card for each order that is answered', cards.length === 2 && cards[0].summary.includes('4.10 mmol/L'), cards);
check('a suggestion removes the order', cards[0].suggestions?.[0].actions[0].resourceId === 'ServiceRequest/o1', cards[0]);
check('a panel that is not answered whole stays', !cards[1].suggestions, cards[1]);
const selected = checkCards(await call('order-select', { selections: ['ServiceRequest/o2'] }));
check('only chosen orders count', selected.length === 0, selected);
const only = async (more) => checkCards(await call('order-sign', { draftOrders: { ...draftOrders, entry: [{ resource: { ...draftOrders.entry[0].resource, ...more } }] } }));
const urine = await only({ specimen: [{ display: '24小时尿' }] });
check('an order that says more gets information only', urine.length === 1 && !urine[0].suggestions && urine[0].detail.includes('4.10'), urine);
const unknown = await only({ code: { text: '本院特检三项' } });
check('an unknown order only lists the recent reports', unknown.length === 1 && !unknown[0].suggestions && unknown[0].indicator === 'info' && unknown[0].detail.includes('钾'), unknown);
const page = await openLink(cards[0]);
const text = await page.text();
check('the link opens the doctor\'s page', page.ok && text.includes('4.10'), text);
for (const wrong of [{}, { patient: { ...patient, id: 'p2' } }, { patient: { ...patient, identifier: [{ system: 'urn:his', value: '17' }] } }]) {
    const e = await call('order-sign', {}, wrong).then(() => null, (error) => error);
    check('another patient, or none that others know', e !== null, wrong);
}

// ---- feedback and tokens of its own ----
const send = async (path, body, headers = {}) => {
    const r = await fetch(url + path, { method: body ? 'POST' : 'GET', body: body && JSON.stringify(body), headers });
    return { status: r.status, text: await r.text(), headers: r.headers };
};
const ours = { Authorization: `Bearer ${token}` };
const reply = { card: cards[0].uuid, outcome: 'overridden', outcomeTimestamp: new Date().toISOString(),
    overrideReason: { reason: { code: cards[0].overrideReasons[0].code, system: cards[0].overrideReasons[0].system }, userComment: '病情变化' } };
const feedback = '/cds-services/huren-order-sign/feedback';
check('feedback', (await send(feedback, { feedback: [reply, { card: randomUUID(), outcome: 'accepted' }] }, ours)).status === 200);
check('feedback of a wrong shape', (await send(feedback, { feedback: {} }, ours)).status === 400);
console.log('decision', cards[0].uuid);

const private_ = JSON.parse(readFileSync(keys, 'utf8'));
const iss = 'https://his.example';
const discovery = `${url}/cds-services`;
async function sign(alg, change = {}, head = {}) {
    const now = Math.floor(Date.now() / 1000);
    const payload = { iss, aud: discovery, iat: now, exp: now + 300, jti: randomUUID(), ...change };
    return new jose.SignJWT(payload).setProtectedHeader({ alg, typ: 'JWT', kid: alg, jku: 'http://127.0.0.1:1/keys', ...head })
        .sign(alg === 'HS384' ? new TextEncoder().encode('secret') : await jose.importJWK(private_[alg], alg));
}
const with_ = async (jwt, path = '/cds-services', body = undefined) => send(path, body, { Authorization: `Bearer ${jwt}` });
for (const alg of ['ES384', 'RS384']) {
    const good = await sign(alg);
    check(alg, (await with_(good)).status === 200);
    check(`${alg}, replayed`, (await with_(good)).status === 401);
}
check('several addresses', (await with_(await sign('ES384', { aud: ['https://elsewhere.example', discovery] }))).status === 200);
check('the address behind a proxy', (await with_(await sign('ES384', { aud: `${outside}/cds-services` }))).status === 200);
const service = '/cds-services/huren-order-sign';
const called = JSON.parse((await with_(await sign('ES384', { aud: url + service }), service,
    { hook: 'order-sign', hookInstance: randomUUID(), context, prefetch: { patient } })).text);
check('a call with a token of its own', called.cards?.length === 2, called);
check('its link opens', (await openLink(called.cards[0])).ok);
const now = Math.floor(Date.now() / 1000);
const b64 = (o) => Buffer.from(JSON.stringify(o)).toString('base64url');
const refused = {
    'another address': await sign('ES384', { aud: url + service }), expired: await sign('ES384', { exp: now - 100, iat: now - 400 }),
    'valid for a day': await sign('ES384', { exp: now + 86400 }), 'not yet': await sign('ES384', { iat: now + 600, exp: now + 900 }),
    'without a name': await sign('ES384', { jti: undefined }), 'an unknown system': await sign('ES384', { iss: 'https://other.example' }),
    'the key of another algorithm': await sign('RS384', {}, { kid: 'ES384' }), HMAC: await sign('HS384'),
    none: `${b64({ alg: 'none', typ: 'JWT' })}.${b64({ iss, aud: discovery, iat: now, exp: now + 300, jti: 'n' })}.`,
    'a changed signature': (await sign('ES384')).replace(/.{20}$/, 'A'.repeat(20)), nonsense: 'a.b.c', 'no token': '' };
for (const [what, jwt] of Object.entries(refused)) {
    const r = await with_(jwt);
    check(`401 without detail: ${what}`, r.status === 401 && r.text === (await send('/cds-services')).text, r);
}

// ---- programs in browsers ----
const ask = (Origin) => fetch(url + service, { method: 'OPTIONS', headers: { Origin, 'Access-Control-Request-Method': 'POST', 'Access-Control-Request-Headers': 'authorization,content-type' } });
const allowed = await ask(iss);
check('a listed origin may call', allowed.status === 204 && allowed.headers.get('access-control-allow-origin') === iss &&
    /authorization/i.test(allowed.headers.get('access-control-allow-headers')), [...allowed.headers]);
check('another may not', (await ask('https://evil.example')).headers.get('access-control-allow-origin') === null);
check('errors can be read, too', (await send('/cds-services', undefined, { Origin: iss })).headers.get('access-control-allow-origin') === iss);
process.exit(failed > 0 ? 1 : 0);

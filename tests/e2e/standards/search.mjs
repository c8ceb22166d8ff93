// A system that speaks FHIR R4 searches for a patient's reports; the validator of the package fhir checks every answer.
// usage: node search.mjs URL TOKEN CARD THIRD     the patient has a potassium of 4.50 at another hospital
import { Fhir } from 'fhir';

const [url, token, card, third] = process.argv.slice(2);
const fhir = new Fhir();
let failed = 0;
const check = (what, good, seen) => {
    if (!good) {
        failed += 1;
        console.log(`FAILED: ${what}: ${JSON.stringify(seen)?.slice(0, 1500)}`);
    }
};
const headers = { Authorization: `Bearer ${token}`, Accept: 'application/fhir+json' };
async function search(parameters, post, more = {}) {
    const body = new URLSearchParams(parameters);
    const r = post ? await fetch(`${url}/fhir/DiagnosticReport/_search`, { method: 'POST', body, headers: { ...headers, ...more } }) : await fetch(`${url}/fhir/DiagnosticReport?${body}`, { headers });
    const text = await r.text();
    const { valid, messages } = fhir.validate(JSON.parse(text));
    check(`${r.status}: valid R4`, valid, messages);
    return { status: r.status, text, bundle: JSON.parse(text) };
}

for (const post of [true, false]) {
    for (const [name, code] of [['patient.identifier', 'http://loinc.org|2823-3'], ['subject:Patient.identifier', '尿酸,钾'], ['patient.identifier', 'urn:huren:item|LAB.K']]) {
        const { text, bundle } = await search({ [name]: `urn:oid:2.16.156.10011.1.3|${card}`, code }, post);
        const report = bundle.entry?.find((e) => e.resource.contained)?.resource;
        check('the report with its result', report?.contained[0].valueQuantity.value === 4.5 && report.contained[0].identifier[0].value.includes('/'), bundle);
        check('a number as its hospital wrote it', text.includes('"value":4.50'), text);
    }
    const all = await search({ 'patient.identifier': card, date: 'ge2020' }, post);
    check('without a code all reports, unopened', all.bundle.total > 0 && all.bundle.entry[0].resource.status === 'unknown', all.bundle);
    check('what does not count is told', all.text.includes('date'), all.text);
    for (const wrong of [{}, { 'patient.identifier': '17' }, { patient: 'Patient/1' }]) {
        check('no patient that others know', (await search(wrong, post)).status === 400, wrong);
    }
}
const of = (...more) => [['patient.identifier', card], ...more];
const matches = ({ bundle }) => (bundle.entry ?? []).filter((e) => e.search.mode === 'match');
const issues = ({ bundle }) => bundle.entry.find((e) => e.search.mode === 'outcome')?.resource.issue ?? [];
const one = await search(of(['_count', '1'], ['date', 'ge2020']), true);
check('_count', matches(one).length === 1 && one.bundle.total > 1 && matches(one)[0].fullUrl.startsWith('urn:uuid:'), one.bundle);
check('the self link has what was used, and no patient', one.bundle.link[0].url === `${url}/fhir/DiagnosticReport?patient.identifier=REDACTED&_count=1`, one.bundle.link);
check('a modifier', (await search(of(['code:not', '2823-3']), true)).status === 400);
check('strict handling', (await search(of(['date', 'ge2020']), true, { Prefer: 'handling=strict' })).status === 400);
check('two patients', (await search(of(['patient.identifier', third]), true)).status === 400);
check('too many codes', (await search(of(['code', Array(300).fill('LAB.K').join()]), true)).status === 400);
check('a code of another system', (await search(of(['code', 'http://snomed.info/sct|2823-3']), true)).status === 422);
check('a repeated parameter is AND', matches(await search(of(['code', '钾'], ['code', '钠']), true)).length === 0 && matches(await search(of(['code', '钾'], ['code', 'LAB.K']), true)).length > 0);
const three = await search(of(['code', '钾,钠,吸氧']), true);
check('not understood is not nothing found', ['not-found', 'code-invalid'].every((code) => issues(three).some((i) => i.code === code)), three.bundle);
const grave = await search({ 'patient.identifier': third, code: '钾,钠' }, true);
const values = matches(grave).flatMap((e) => e.resource.contained ?? []).filter((o) => o.valueQuantity);
check('a confidential result stays closed', values.length === 1 && matches(grave).length === 2, grave.bundle);
check('a critical value says so, with every note', values[0].interpretation[0].coding[0].code === 'HH' && grave.text.includes('标本严重溶血') && !grave.text.includes('应当互认'), values);
const [seen, findings] = matches(await search({ 'patient.identifier': third, code: '胸部CT' }, true)).find((e) => e.resource.conclusion)?.resource.contained ?? [];
check('imaging has its caveats, its decision and its findings', seen?.note[0].extension && seen.identifier[0].value && findings.valueString === '双肺纹理清晰', [seen, findings]);
check('only a search has a query', (await fetch(`${url}/?a=b`)).status === 400 && (await fetch(`${url}/cds-services?a=b`, { headers })).status === 400);
process.exit(failed > 0 ? 1 : 0);

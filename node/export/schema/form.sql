-- The monthly form (huren audit report) as a query, in the words that all engines share, old ones too.  Read it from the inside out.
-- A result counts once for each visit of the patient, by its last outcome.  Own results never count.
SELECT year, month, network, hospital, sum(n_dr) AS dr, sum(n_mr) AS mr, sum(n_ct) AS ct, sum(n_lab) AS lab, sum(n_retrievals) AS retrievals,
    sum(n_recognized) AS recognized, sum(n_repeated) AS repeated, sum(n_open) AS open, sum(n_prompts) AS prompts, sum(n_heeded) AS heeded,
    count(*) AS found, sum(CASE WHEN n_recognized > 0 THEN 1 ELSE 0 END) AS reports
FROM (
    -- a row for each report and visit
    SELECT year, month, network, hospital, encounter, visit, result_log, result_idx,
        sum(CASE WHEN ended % 4 = 1 AND kind = 'dr' THEN 1 ELSE 0 END) AS n_dr,
        sum(CASE WHEN ended % 4 = 1 AND kind = 'mr' THEN 1 ELSE 0 END) AS n_mr,
        sum(CASE WHEN ended % 4 = 1 AND kind = 'ct' THEN 1 ELSE 0 END) AS n_ct,
        sum(CASE WHEN ended % 4 = 1 AND kind = 'lab' THEN 1 ELSE 0 END) AS n_lab,
        count(*) AS n_retrievals,
        sum(CASE WHEN ended % 4 = 1 THEN 1 ELSE 0 END) AS n_recognized,
        sum(CASE WHEN ended % 4 = 2 THEN 1 ELSE 0 END) AS n_repeated,
        sum(CASE WHEN ended = 0 THEN prompt * waited ELSE 0 END) AS n_open,
        sum(prompt) AS n_prompts,
        sum(CASE WHEN ended % 4 = 1 THEN prompt ELSE 0 END) AS n_heeded
    FROM (
        -- a row for each result of it, with its last outcome: time * 4, + 1 recognized, + 2 repeated
        SELECT year, month, network, hospital, encounter, visit, result_log, result_idx, item, kind,
            max(one_prompt) AS prompt, min(one_waited) AS waited, max(one_ended) AS ended
        FROM (
            -- a row for each decision on results of others
            SELECT extract(year FROM d.day) AS year, extract(month FROM d.day) AS month, l.network AS network, d.hospital AS hospital,
                d.encounter AS encounter, CASE WHEN coalesce(d.encounter, '') = '' THEN d.day END AS visit,
                d.result_log AS result_log, d.result_idx AS result_idx, d.item AS item, d.kind AS kind,
                CASE WHEN d.verdict IN ('should', 'must') THEN 1 ELSE 0 END AS one_prompt,
                CASE WHEN d.at_ms + 86400000 <= l.heard_ms THEN 1 ELSE 0 END AS one_waited,
                CASE WHEN d.outcome = 'recognized' THEN d.outcome_at_ms * 4 + 1
                    WHEN d.outcome = 'repeated' THEN d.outcome_at_ms * 4 + 2 ELSE 0 END AS one_ended
            FROM decisions AS d JOIN (
                -- a hospital may go on in a new log; old ClickHouse allows one JOIN in each SELECT
                SELECT log, network, heard_ms FROM logs
                JOIN (SELECT network, hospital, max(last_ms) AS heard_ms FROM logs GROUP BY network, hospital) AS heard USING (network, hospital)
            ) AS l ON l.log = d.log
            WHERE d.answer IN ('given', 'copy')
        ) AS marked
        GROUP BY year, month, network, hospital, encounter, visit, result_log, result_idx, item, kind
    ) AS results
    GROUP BY year, month, network, hospital, encounter, visit, result_log, result_idx
) AS reports
GROUP BY year, month, network, hospital
ORDER BY year, month, network, hospital;

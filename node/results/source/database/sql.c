#include "node/results/source/database/sql.h"

#include <ctype.h>

#include "node/results/import/attachments.h"
#include "proto/civil.h"
#include "proto/day.h"
#include "proto/page.h"

/* ---- connection strings ---- */

/* Return the value, without braces, of the first attribute in `connection` that has one of the
 * |-separated `keywords`, or an empty view. */
static struct view
value_of(const char *connection, const char *keywords)
{
    for (const char *at = connection; *at != '\0';) {
        const struct view keyword = {(const uint8_t *)at, strcspn(at, "=;")};
        at += keyword.count + (at[keyword.count] == '=');
        const bool braced = *at == '{';
        const char *value = at + braced;
        for (at = value; braced && *at != '\0' && (at[0] != '}' || at[1] == '}');) {
            at += *at == '}' ? 2 : 1;
        }
        at += braced ? 0 : strcspn(at, ";");
        if (text_is_any(text_trim(keyword), keywords)) {
            return (struct view){(const uint8_t *)value, (size_t)(at - value)};
        }
        at += strspn(at, "};");
    }
    return text_view("");
}

static void
put_address(struct page *out, struct view driver, const char *address)
{
    if (text_has_any(driver, "SQLite|Oracle")) {
        page_put(out, ";%s=%s", text_has_any(driver, "Oracle") ? "DBQ" : "Database", address);
        return;
    }
    const size_t host = strcspn(address, ":/"), server = strcspn(address, "/");
    const char *port = text_has_any(driver, "DM8|DM7") ? ";TCP_PORT=" : ";Port=";
    page_put(out, ";Server=%.*s", (int)host, address);
    if (host < server) {
        page_put(out, "%s%.*s", text_has_any(driver, "SQL Server") ? "," : port,
                 (int)(server - host - 1), address + host + 1);
    }
    if (address[server] == '/') {
        page_put(out, ";Database=%s", address + server + 1);
    }
}

char *
sql_connection_of_form(const json_t *form)
{
    const char *address = json_text(form, "address"), *user = json_text(form, "user");
    if (address[0] == '\0' || strpbrk(address, ";{}=") != NULL ||
        strpbrk(user, ";{}=") != NULL) {
        return NULL;
    }

    struct page text = {0}, *out = &text;
    page_put(out, "Driver={%s}", json_text(form, "driver"));
    put_address(out, text_view(json_text(form, "driver")), address);
    page_put(out, "%s%s", user[0] == '\0' ? "" : ";UID=", user);

    /* Version 18 of Microsoft's driver refuses the self-signed certificate of a default
     * installation. */
    if (text_has(text_view(json_text(form, "driver")), "for SQL Server")) {
        page_put(out, ";TrustServerCertificate=yes");
    }
    return page_take(out);
}

static void
put_quoted(struct page *out, char open, const char *text, char close)
{
    page_put(out, "%c", open);
    for (; *text != '\0'; text++) {
        page_put(out, "%c%.*s", *text, *text == close, text);
    }
    page_put(out, "%c", close);
}

char *
sql_connection(const json_t *settings)
{
    /* Default options by driver.  Most make it deliver UTF-8, or stream a result instead of
     * buffering it. */
    static const struct {
        const char *drivers, *keyword, *value;
    } defaults[] = {{"PostgreSQL|psql|Kingbase|kdbodbc|金仓", "UseDeclareFetch", "1"},
                    {"PostgreSQL|psql|Kingbase|kdbodbc|金仓", "Fetch", "2000"},
                    {"Maria|MySQL", "CHARSET", "utf8mb4"},
                    {"Maria|MySQL", "NO_CACHE", "1"},
                    {"SQLite", "StepAPI", "1"},
                    {"SQLite", "NoCreat", "1"},
                    {"TDS", "ClientCharset", "UTF-8"}};
    const char *given = json_text(settings, "database"),
               *password = json_text(settings, "password");
    struct page text = {0}, *out = &text;
    page_put(out, "%s%.*s", strchr(given, '=') == NULL ? "DSN=" : "",
             (int)(strlen(given) - text_ends_any(text_view(given), ";")), given);
    for (size_t i = 0; i < sizeof defaults / sizeof *defaults; i++) {
        if (text_has_any(value_of(given, "Driver"), defaults[i].drivers) &&
            value_of(given, defaults[i].keyword).count == 0) {
            page_put(out, ";%s=%s", defaults[i].keyword, defaults[i].value);
        }
    }

    page_put(out, "%s", password[0] == '\0' ? "" : ";PWD=");

    /* Quote the password in braces only if necessary, since not every driver understands them.
     * Oracle's reads them as part of the password, so fewer characters trigger quoting
     * there. */
    const bool is_oracle = text_has_any(value_of(given, "Driver"), "Oracle|sqora");
    if (strpbrk(password, is_oracle ? ";{}" : ";{}=+% ") != NULL) {
        put_quoted(out, '{', password, '}');
    } else {
        page_put(out, "%s", password);
    }
    return page_take(out);
}

void
sql_hide_password(const json_t *settings, char *text)
{
    const struct view secrets[] = {text_view(json_text(settings, "password")),
                                   value_of(json_text(settings, "database"), "PWD|Password")};
    for (char *at = text; *at != '\0'; at++) {
        for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++) {
            if (strncmp(at, (const char *)secrets[i].bytes, secrets[i].count) == 0) {
                memset(at, '*', secrets[i].count);
            }
        }
    }
}

/* ---- the change column ---- */

int64_t
scale_position(const struct scale *scale, const char *value)
{
    struct civil civil;
    int64_t position = 0;
    if (scale->kind == SCALE_UNIX || scale->kind == SCALE_COUNTER) {
        position = strtoll(value, NULL, 10) / scale->per_second;
    } else if (civil_parse(text_trim(text_view(value)), &civil) == STATUS_OK) {
        civil.has_offset = false;
        position = civil_unix_ms(&civil, 0) / 1000;
    }
    return position > 0 && position < INT64_MAX ? position : 0;
}

/* Format a position as a value of the change column.  Dates and times follow the layout of
 * scale->example. */
static void
scale_write(const struct scale *scale, int64_t position, char out[SQL_LITERAL_CHARS])
{
    if (scale->kind == SCALE_UNIX || scale->kind == SCALE_COUNTER) {
        snprintf(out, SQL_LITERAL_CHARS, "%" PRId64, position * scale->per_second);
        return;
    }

    const struct civil day = civil_from_days((int32_t)(position / DAY_S));
    const int second = (int)(position % DAY_S);
    char digits[80];
    snprintf(digits, sizeof digits, "%04d%02d%02d%02d%02d%02d", day.year, day.month, day.day,
             second / 3600, second / 60 % 60, second % 60);
    const char *next = digits;

    /* Keep the example's zone offset, because SQL Server reads a time without one as UTC. */
    bool in_offset = false;
    for (const char *at = scale->example; *at != '\0'; at++) {
        in_offset |= *next == '\0' && text_begins_any(text_view(at), "+|-| +| -") > 0;
        if (*next != '\0') {
            *out++ = *(isdigit((unsigned char)*at) ? next++ : at);
        } else if (scale->kind == SCALE_DIGITS) {
            *out++ = '0';
        } else if (in_offset) {
            *out++ = *at;
        }
    }
    *out = '\0';
}

bool
scale_detect(const char *type, const char *example, struct scale *out)
{
    if (strcmp(type, "time") == 0) {
        *out = (struct scale){.kind = SCALE_TIMESTAMP, .example = "2000-01-01 00:00:00"};
        return true;
    }

    const size_t digits = strspn(example, "0123456789");
    const bool number = strcmp(type, "number") == 0;
    char again[SQL_LITERAL_CHARS];
    *out = (struct scale){.kind = number ? SCALE_DIGITS : SCALE_TEXT, .per_second = 1};
    snprintf(out->example, sizeof out->example, "%.*s", number ? (int)digits : 40, example);
    const int64_t position = scale_position(out, out->example);
    scale_write(out, position, again);
    const bool is_time = position > 0 && scale_position(out, again) == position;
    if (!number) {
        return is_time && strlen(again) >= 8 && strchr(again, '\'') == NULL;
    }
    if (is_time && digits >= 12 && example[0] == '2') {
        return true;
    }

    const bool is_unix = digits == 13 && example[0] <= '2';
    out->kind = is_unix ? SCALE_UNIX : SCALE_COUNTER;
    out->per_second = is_unix ? 1000 : 1;
    return digits > 0;
}

int64_t
scale_middle(const struct scale *scale, int64_t least, int64_t most)
{
    char text[SQL_LITERAL_CHARS];
    scale_write(scale, least + (most - least) / 2, text);
    const int64_t middle = scale_position(scale, text);
    return middle > least ? middle : most;
}

/* ---- statements ---- */

static void
put_column(struct page *out, const struct statement *statement, const char *before,
           const char *heading)
{
    page_put(out, "%s", before);
    put_quoted(out, statement->quote, heading, statement->quote);
}

static void
put_bound(struct page *out, const struct statement *statement, const char *comparison,
          int64_t position)
{
    char text[SQL_LITERAL_CHARS];
    if (position <= 0) {
        return;
    }

    scale_write(&statement->scale, position, text);

    /* If the column's format (minutes or days) rounded the upper bound down, make the bound
     * inclusive. */
    if (comparison[0] == '<' && scale_position(&statement->scale, text) < position) {
        comparison = "<=";
    }

    put_column(out, statement, " AND t.", statement->changed);
    if (statement->scale.kind == SCALE_TIMESTAMP) {
        page_put(out, " %s {ts '%s'}", comparison, text);
    } else {
        page_put(out, statement->scale.kind == SCALE_TEXT ? " %s '%s'" : " %s %s", comparison,
                 text);
    }
}

static void
put_oversized(struct page *out, const struct statement *statement, bool files)
{
    page_put(out, "(%s > %d", files ? "0" : "COUNT(*)", SQL_REPORT_ROWS_MAX);
    for (size_t i = 0; i < statement->long_count; i++) {
        if (statement->long_columns[i].is_file == files) {
            page_put(out, " OR MAX(t.huren_%zu) > %d OR SUM(t.huren_%zu) > %d", i,
                     CSV_CELL_BYTES_MAX, i, SQL_COLUMN_BYTES_MAX);
        }
    }
    page_put(out, "%c", ')');
}

static void
put_without_files(struct page *out, const struct statement *statement)
{
    for (size_t i = 0; i < statement->width; i++) {
        const char *heading = (const char *)statement->headings[i].bytes;
        bool is_file = false;
        for (size_t k = 0; k < statement->long_count; k++) {
            is_file = is_file || (statement->long_columns[k].is_file &&
                                  statement->long_columns[k].heading == heading);
        }
        page_put(out, "%s", i == 0 ? "" : ", ");
        put_column(out, statement, is_file ? "'" ATTACHMENTS_TOO_LARGE "' AS " : "t.", heading);
    }
}

static void
put_mark(struct page *out, const struct statement *statement, char mark, struct span span)
{
    if (mark == 'q') {
        struct view query = text_trim(text_view(statement->query));
        query.count -= text_ends_any(query, ";");

        /* The line break ends any SQL comment on the query's last line. */
        page_put(out, text_has_any(query, " |\n|\t") ? "(%.*s\n) t" : "%.*s t",
                 (int)query.count, (const char *)query.bytes);
    } else if (mark == 'c' || mark == '1') {
        put_column(out, statement, "", mark == 'c' ? statement->changed : statement->keys[0]);
    } else if (mark == 'o' || mark == 'f') {
        put_oversized(out, statement, mark == 'f');
    } else if (mark == 'n') {
        put_without_files(out, statement);
    } else if (mark == 's') {
        if (span.from == 0) {
            put_column(out, statement, "(t.", statement->changed);
            page_put(out, " IS NULL OR ");
        }
        put_column(out, statement, "t.", statement->changed);
        page_put(out, " IS NOT NULL");
        put_bound(out, statement, ">=", span.from);
        put_bound(out, statement, "<", span.to);
        page_put(out, "%s", span.from == 0 ? ")" : "");
    }

    for (size_t i = 0; mark == 'k' && i < statement->key_count; i++) {
        put_column(out, statement, i == 0 ? "t." : ", t.", statement->keys[i]);
    }

    for (size_t i = 1; mark == 'j' && i < statement->key_count; i++) {
        put_column(out, statement, " AND (t.", statement->keys[i]);
        put_column(out, statement, " = c.", statement->keys[i]);
        put_column(out, statement, " OR t.", statement->keys[i]);
        put_column(out, statement, " IS NULL AND c.", statement->keys[i]);
        page_put(out, " IS NULL)");
    }
}

static void
put_measured(struct page *out, const struct statement *statement, struct span span)
{
    put_column(out, statement, "(SELECT t.", statement->changed);
    for (size_t i = 0; i < statement->key_count; i++) {
        if (strcmp(statement->keys[i], statement->changed) != 0) {
            put_column(out, statement, ", t.", statement->keys[i]);
        }
    }

    for (size_t i = 0; i < statement->long_count; i++) {
        put_column(out, statement, ", COALESCE(LENGTH(t.", statement->long_columns[i].heading);
        page_put(out, "%s), 0) AS huren_%zu", statement->long_columns[i].cast ? "::text" : "",
                 i);
    }

    page_put(out, " FROM ");
    put_mark(out, statement, 'q', span);
    page_put(out, " WHERE ");
    put_mark(out, statement, 's', span);

    /* Without a LIMIT, SQLite flattens this subquery into the outer query, and then loads every
     * attachment. */
    page_put(out, "%s", statement->sqlite ? " LIMIT -1) t" : ") t");
}

char *
sql_expand(const struct statement *statement, const char *pattern, struct span span)
{
    struct page text = {0}, *out = &text;
    for (const char *at = pattern; *at != '\0'; at++) {
        if (at[0] == '$' && at[1] == 'm') {
            put_measured(out, statement, span);
            at++;
        } else if (*at == '$') {
            put_mark(out, statement, *++at, span);
        } else {
            page_put(out, "%c", *at);
        }
    }
    return page_take(out);
}

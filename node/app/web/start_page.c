#include "node/app/web/start_page.h"

#include "proto/base.h"

#include "node/app/web/desk/doctor.h"
#include "node/app/web/sign_in/sign_in.h"

/* A person of demo.json has a title, a place, roles, a token and a link.  The texts are marked
 * for translation where the demo writes them. */
static void
begin_card(struct page *page, const json_t *person)
{
    page_html(page,
              "<section class=card><div class=hd><h2>%s</h2><span class=s>%s</span></div><div "
              "class=in><p>%s</p>",
              words_text(json_text(person, "title")), words_text(json_text(person, "place")),
              words_text(json_text(person, "question")));
}

static void
put_second_patient(struct page *page, const char *link, const json_t *second)
{
    if (second == NULL) { /* An earlier release has made this demo. */
        return;
    }
    page_html(
        page,
        "<form method=post action=\"%s\"><input type=hidden name=type value=RI><input "
        "type=hidden name=encounter value=outpatient><input type=hidden name=number "
        "value=\"%s\"><input type=hidden name=name value=\"%s\"><input type=hidden "
        "name=items value=\"%s\"><button class=link>%s</button></form>",
        link, json_text(second, "patient"), json_text(second, "name"),
        json_text(second, "order"),
        _("Or see a patient in chemotherapy, with her diagnosis and a month of blood counts"));
}

static void
put_physician(struct page *page, const json_t *demo, const json_t *person)
{
    const char *link = json_text(person, "link"), *patient = json_text(demo, "patient");
    begin_card(page, person);
    page_html(page,
              "<form class=fields method=post action=\"%s\"><input type=hidden name=type "
              "value=RI><input type=hidden name=encounter value=outpatient>"
              "<label>%s<input name=number required maxlength=18 value=\"%s\"></label>",
              link, _("Resident card"), patient);
    page_html(page, "<label>%s<input name=name maxlength=6 value=\"%s\"></label>",
              _("Name of the patient"), json_text(demo, "name"));
    page_html(page,
              "<label class=wide>%s<input name=items maxlength=100 value=\"%s\" "
              "placeholder=\"%s\"></label><button class=main>%s</button></form>",
              _("Examinations to order"), json_text(demo, "order"),
              _("such as CBC, potassium, chest CT; leave empty to see all reports"),
              _("Go to the order"));
    put_second_patient(page, link, json_object_get(demo, "second"));
    page_html(page, "</div></section>");
}

/* Write the cards of the people with `several` roles, or else of those with one, except the
 * physician. */
static void
put_people(struct page *page, const json_t *people, bool several)
{
    page_html(page, "<div class=row>");
    JSON_EACH (person, people) {
        const char *roles = json_text(person, "roles");
        if (strcmp(roles, "doctor") != 0 && (strchr(roles, ',') != NULL) == several) {
            begin_card(page, person);
            page_html(page, "<p><a class=btn href=\"%s\">%s</a></p></div></section>",
                      json_text(person, "link"), _("Open as this role"));
        }
    }
    page_html(page, "</div>");
}

static void
show(struct turn *turn, const json_t *demo)
{
    const json_t *people = json_object_get(demo, "people");
    struct page page = {0};
    html_begin(&page, &(struct html_frame){
                          .title = _("Demo"), .institution = _("Demo"), .path = turn->path});
    page_html(&page,
              "<div class=airy><div class=sum><h1><span class=ok>%s</span> %s</h1><span "
              "class=s>%s</span></div>",
              _("The demo is ready."), _("Choose a role; you need not sign in."),
              _("All patients and hospitals are made up."));
    put_physician(&page, demo, json_array_get(people, 0));
    put_people(&page, people, false);
    put_people(&page, people, true);
    page_html(&page, "<p class=s>%s <code>%s/official.key</code></p></div>",
              _("The official signs with this key file, which has no passphrase:"),
              json_text(demo, "directory"));
    turn_page(turn, &page);
}

/* Sign the visitor in with the token that demo.json has for this person. */
static bool
enter(struct turn *turn, const json_t *person)
{
    if (!gate_text(turn, json_text(person, "token"))) {
        return false;
    }
    sign_in_begin(turn, SIGNED_IN_BY_TOKEN);
    if (turn->q->post && live_session_is_doctor(turn->session)) {
        doctor_post(turn, "/lookup");
    } else {
        turn_go(turn, json_text(person, "page"));
    }
    return true;
}

bool
start_page_answer(struct turn *turn, const char *rest)
{
    const struct site_options *options = &turn->site->options;
    const bool local = turn->q->near && !options->proxied;
    json_auto_t *demo = local && options->demo != NULL ? options->demo(options->ctx) : NULL;
    const char *key = json_text(demo, "key");
    const size_t length = strcspn(rest, "/");
    if (length == 0 || length != strlen(key) || sodium_memcmp(rest, key, length) != 0) {
        return false;
    }
    if (rest[length] == '\0') {
        show(turn, demo);
        return true;
    }

    uint32_t number;
    return text_to_u32(text_view(rest + length + 1), &number) &&
           enter(turn, json_array_get(json_object_get(demo, "people"), number));
}

#include "node/results/clinical/notation.h"

#include <math.h>

bool
notation_plain(const char *text, char out[NOTATION_CHARS])
{
    static const char *const signs[][2] = {
        {"≤", "<="}, {"≥", ">="}, {"μ", "u"}, {"µ", "u"}, {"×", "x"}, {"−", "-"},
        {"⁰", "0"},  {"¹", "1"},  {"²", "2"}, {"³", "3"}, {"⁴", "4"}, {"⁵", "5"},
        {"⁶", "6"},  {"⁷", "7"},  {"⁸", "8"}, {"⁹", "9"}, {"∧", "^"}, {" ", ""}};
    enum { FIRST_RAISED = 6, LAST_RAISED = 15 };
    uint8_t narrow[NOTATION_CHARS / 2 + 8];
    struct view view = text_view(text);
    size_t length = 0;
    bool was_raised = false;
    if (view.count > sizeof narrow) {
        return false;
    }

    view = (struct view){narrow, text_narrow(view, narrow)};

    /* No replacement in `signs` is longer than the sign that it replaces. */
    while (view.count > 0) {
        size_t k =
            view.bytes[0] > ' ' && view.bytes[0] < 0x80 ? sizeof signs / sizeof *signs : 0;
        while (k < sizeof signs / sizeof *signs && !text_begins(view, signs[k][0])) {
            k++;
        }
        bool raised = k >= FIRST_RAISED && k <= LAST_RAISED;
        if (raised && !was_raised) {
            out[length++] = '^';
        }
        was_raised = raised;
        if (k == sizeof signs / sizeof *signs) {
            out[length++] = (char)view.bytes[0];
            view = view_from(view, 1);
        } else {
            memcpy(out + length, signs[k][1], strlen(signs[k][1]));
            length += strlen(signs[k][1]);
            view = view_from(view, strlen(signs[k][0]));
        }
    }

    out[length] = '\0';
    return true;
}

static bool
take_byte(struct view *text, char wanted)
{
    if (text->count == 0 || text->bytes[0] != (uint8_t)wanted) {
        return false;
    }
    *text = view_from(*text, 1);
    return true;
}

static int
take_sign(struct view *text)
{
    if (take_byte(text, '-')) {
        return -1;
    }
    take_byte(text, '+');
    return 1;
}

/* Append the leading digits to `*number`, and return how many there were. */
static size_t
take_digits(struct view *text, double *number)
{
    size_t count = 0;
    for (; text->count > 0 && text->bytes[0] >= '0' && text->bytes[0] <= '9'; count++) {
        *number = *number * 10 + (text->bytes[0] - '0');
        *text = view_from(*text, 1);
    }
    return count;
}

static bool
take_decimal_mark(struct view *text, double whole)
{
    struct view rest = *text;
    double unused = 0;
    if (!take_byte(&rest, ',')) {
        return take_byte(text, '.');
    }
    size_t places = take_digits(&rest, &unused);
    bool may_be_thousands = places == 3 && whole != 0;
    return places > 0 && !may_be_thousands && take_byte(text, ',');
}

static double
take_exponent(struct view *text)
{
    size_t mark = text_begins_any(*text, "E|x10^|×10^|*10^");
    if (mark == 0) {
        return 0;
    }
    struct view rest = view_from(*text, mark);
    double exponent = 0;
    int sign = take_sign(&rest);
    if (take_digits(&rest, &exponent) > 0) {
        *text = rest;
    }
    return sign * exponent;
}

/* Most numbers have few decimal places, and pow() is slow. */
static double
ten_to(double power)
{
    static const double small[] = {1, 10, 100, 1000};
    return power < 4 ? small[(size_t)power] : pow(10, power);
}

bool
notation_take_number(struct view *text, double *out)
{
    double digits = 0;
    int sign = take_sign(text);
    size_t whole = take_digits(text, &digits), places = 0;
    if (take_decimal_mark(text, digits)) {
        places = take_digits(text, &digits);
    }
    if (whole + places == 0) {
        return false;
    }
    /* One division rounds once, so 5.3 and 5.30 give the same number. */
    double power = take_exponent(text) - (double)places;
    *out = sign * (power < 0 ? digits / ten_to(-power) : digits * ten_to(power));
    return isfinite(*out);
}

bool
notation_parts_digits(const char *text)
{
    const char *end = text + strcspn(text, "0123456789");
    end += strspn(end, "0123456789.,");
    return strspn(end + strspn(end, " "), "0123456789.") > 0;
}

const char *
notation_without_noise(const char *text, char out[NOTATION_CHARS])
{
    enum { DIGITS_KEPT = 12, SINGLE_DIGITS = 7, WHOLE_DIGITS_MAX = 9 };
    size_t used = 0;
    if (strlen(text) <= DIGITS_KEPT || strlen(text) >= NOTATION_CHARS) {
        return text;
    }

    for (size_t count; *text != '\0'; text += count) {
        char *piece = out + used, shorter[NOTATION_CHARS];
        count = strspn(text, "0123456789.");
        count += count == 0;
        snprintf(piece, NOTATION_CHARS - used, "%.*s", (int)count, text);
        const double number = strtod(piece, NULL);
        if (count > DIGITS_KEPT + 1 && strcspn(piece, ".") <= WHOLE_DIGITS_MAX &&
            text_is_decimal(text_view(piece))) {
            snprintf(shorter, sizeof shorter, "%.*g", SINGLE_DIGITS, number);
            const bool was_single =
                fabs((double)strtof(shorter, NULL) - number) <= number * 1e-14;
            if (!was_single) {
                snprintf(shorter, sizeof shorter, "%.*g", DIGITS_KEPT, number);
            }
            if (strlen(shorter) < count && strchr(shorter, 'e') == NULL) {
                memcpy(piece, shorter, strlen(shorter) + 1);
            }
        }
        used += strlen(piece);
    }
    return out;
}

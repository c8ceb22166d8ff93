/* words.h: marks the texts that people read, so that they can be shown in Chinese.
 *
 * The sources have the English text.  ROOM/zh_CN.po has its translation; the build puts all of
 * them into the program.  scripts/check_translations.py names what is missing.  Functions that
 * translate their format themselves, such as cli_error, are listed there and need no mark.
 *
 * There is one language at a time.  The owner of a home changes it for each call, so that its
 * answer reads as its caller does.  Only one thread may do so while others make texts. */
#ifndef PROTO_WORDS_H
#define PROTO_WORDS_H

/* The text in the present language. */
#define _(text) words_text(text)

/* The text itself: for tables of constants, whose user translates them later with `_`. */
#define N_(text) text

/* The translation of an English text or format; the text itself if there is none.  It stays. */
__attribute__((format_arg(1))) const char *words_text(const char *english);

/* Is the present language English?  It is until somebody says otherwise. */
bool words_english(void);

/* Change the language, and return what words_english said before. */
bool words_speak(bool english);

#endif

/* name.h: are two written names of a person the same name?  Pure. */
#ifndef PROTO_NAME_H
#define PROTO_NAME_H

#include <stddef.h>

/* Whether two spellings are the same name.  Blanks, carets, hyphens, apostrophes and dots are
 * ignored, as are character width and the case and common accents of Latin letters:
 * 阿依古丽·买买提 equals 阿依古丽•买买提. 張三 and 张三（自费） equal 张三.  A long name may
 * have its parts rotated: García José equals José Garcia.  It may also be truncated, since some
 * systems keep only twenty bytes, unless it names a newborn or an unknown patient. */
bool name_same(const char *a, const char *b);

/* Whether `name` is `base` with a short suffix, as a ward may call a mother's newborn: 王芳B,
 * 王芳宝.  The number of a namesake (王芳2) and a doubled character (王芳芳) are no such
 * suffix. */
bool name_extends(const char *name, const char *base);

/* Write a name's normalized letters without separators, truncated to `cap` bytes.  The output
 * must never change, because nodes store hashes of it
 * (node/results/publish/local_patients.h). */
void name_letters(const char *name, char *out, size_t cap);

/* Whether the name is empty or says that nobody knows the patient: 无名氏, 佚名, unknown. */
bool name_is_nobody(const char *name);

/* Whether the name is a newborn's placeholder, usually derived from a parent's: 王芳之子,
 * 王芳女婴, 刘梅大双, B/O Chen Juan.  A short name such as 王大双 is an ordinary name. */
bool name_is_child(const char *name);

#endif

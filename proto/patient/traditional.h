/* traditional.h: traditional characters become simplified ones: 張 is 张.  Pure. */
#ifndef PROTO_TRADITIONAL_H
#define PROTO_TRADITIONAL_H

/* In place, for text in UTF-8; what has no simplified form stays. */
void traditional_simplify(char *text);

#endif

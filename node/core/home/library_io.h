/* Shared libraries that are loaded on first use.  With their dependencies they take longer to
 * load than most commands take to run.  scripts/package.sh names them too.
 */
#ifndef NODE_HOME_LIBRARY_IO_H
#define NODE_HOME_LIBRARY_IO_H

enum library {
    LIBRARY_CURL,
    LIBRARY_GNUTLS,
    LIBRARY_MICROHTTPD,
    LIBRARY_CHARLS,
    LIBRARY_OPENJPEG,
    LIBRARY_COUNT
};

/* Load a library unless it is loaded.  A failure is explained on standard error, and a later
 * call tries again.  Any thread may call this. */
bool library_load(enum library library);

/* Find a function.  library_load must have succeeded. */
void *library_function(enum library library, const char *name);

/* Look up the function `name`, cast to the type that the library's own header declares. */
#define LIBRARY_FUNCTION(library, name)                                                        \
    (__extension__(typeof(&(name))) library_function(library, #name))

#endif

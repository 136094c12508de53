/* Preloaded into a replica: the names of the file that HOST_NAMES names, a line each, "n1.test 127.0.0.1" or "n1.test silent". HostNameFaults.cs writes it. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Seconds. Longer than any test waits, so that a request that waits for the name fails. glibc would wait for 20. */
static const unsigned int silence = 3600;

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found)
{
    static __typeof__(getaddrinfo) *next;
    char known[128], address[128] = "";
    const char *path = getenv("HOST_NAMES");
    FILE *names = path && name ? fopen(path, "r") : NULL;
    if (!next)
        next = dlsym(RTLD_NEXT, "getaddrinfo");
    while (names && fscanf(names, "%127s %127s", known, address) == 2 && strcmp(known, name))
        *address = '\0';
    if (names)
        fclose(names);
    if (!strcmp(address, "silent")) {
        sleep(silence);
        return EAI_AGAIN;
    }
    return next(*address ? address : name, service, hints, found);
}

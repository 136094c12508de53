/*
 * Preloaded into a process on Linux: it gets those rules of macOS that RestReplicas depends on. MacOSSimulation.cs lists them.
 * The rules were read in the sources of xnu, and in Apple's manual pages.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define MACOS_O_CLOEXEC 0x1000000
#define MACOS_F_FULLFSYNC 51
#define MACOS_SIGSTOP 17
#define MACOS_SIGTSTP 18
#define MACOS_SIGCONT 19

/* The C library's own function, looked up once: a look-up waits for others that load libraries. */
#define NEXT(function) ({ static __typeof__(function) *next; next ? next : (next = dlsym(RTLD_NEXT, #function)); })

/* CurrentSystem.cs finds this symbol, and takes the branches for macOS. */
const int restreplicas_simulates_macos = 1;

static int open_file(const char *path, int flags, va_list rest)
{
    int has_mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE;
    mode_t mode = has_mode ? va_arg(rest, mode_t) : 0;
    if (flags & MACOS_O_CLOEXEC)
        flags = (flags & ~MACOS_O_CLOEXEC) | O_CLOEXEC;

    /* The lock that stands in for a shared flock needs a descriptor that can read. */
    struct stat status;
    int is_special = stat(path, &status) == 0 && !S_ISREG(status.st_mode);
    if ((flags & O_ACCMODE) == O_WRONLY && !is_special)
        flags = (flags & ~O_ACCMODE) | O_RDWR;

    return NEXT(open64)(path, flags, mode);
}

static int control(int file, int command, va_list rest)
{
    return command == MACOS_F_FULLFSYNC ? fsync(file) : NEXT(fcntl64)(file, command, va_arg(rest, void *));
}

#define WITH_REST(name, body, type) \
    int name(type first, int second, ...) \
    { \
        va_list rest; \
        va_start(rest, second); \
        int result = body(first, second, rest); \
        va_end(rest); \
        return result; \
    }

WITH_REST(open, open_file, const char *)
WITH_REST(open64, open_file, const char *)
WITH_REST(fcntl, control, int)
WITH_REST(fcntl64, control, int)

/*
 * macOS keeps a flock in the table of fcntl's locks, as a lock of the whole file that belongs to the open file. Linux calls that an open
 * file description lock. The real flock is taken, too, because a descriptor that cannot write gets no exclusive lock of the other kind.
 */
int flock(int file, int operation)
{
    struct flock whole = { .l_type = F_RDLCK };
    if (operation & LOCK_EX)
        whole.l_type = F_WRLCK;
    if (operation & LOCK_UN)
        whole.l_type = F_UNLCK;

    int command = operation & LOCK_NB ? F_OFD_SETLK : F_OFD_SETLKW;
    if (NEXT(fcntl64)(file, command, &whole) != 0 && errno == EAGAIN)
        return -1;

    return NEXT(flock)(file, operation);
}

static void set_reuse(int socket, int is_on)
{
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &is_on, sizeof is_on);
}

/* The loopback interface has only one IPv4 address. A port that the kernel has chosen cannot be bound again while its socket is open. */
int bind(int socket, __CONST_SOCKADDR_ARG address, socklen_t length)
{
    if (address.__sockaddr__->sa_family == AF_INET) {
        in_addr_t host = ntohl(address.__sockaddr_in__->sin_addr.s_addr);
        if (host >> 24 == IN_LOOPBACKNET && host != INADDR_LOOPBACK) {
            errno = EADDRNOTAVAIL;
            return -1;
        }

        if (address.__sockaddr_in__->sin_port == 0)
            set_reuse(socket, 0);
    }

    return NEXT(bind)(socket, address, length);
}

/* Accepted connections inherit the option. Without it, they would block the port after their server has ended. */
int listen(int socket, int backlog)
{
    set_reuse(socket, 1);
    return NEXT(listen)(socket, backlog);
}

int kill(pid_t process, int signal)
{
    switch (signal) {
    case MACOS_SIGSTOP:
        return NEXT(kill)(process, SIGSTOP);
    case MACOS_SIGTSTP:
        return NEXT(kill)(process, SIGTSTP);
    case MACOS_SIGCONT:
        return NEXT(kill)(process, SIGCONT);
    default:
        return NEXT(kill)(process, signal);
    }
}

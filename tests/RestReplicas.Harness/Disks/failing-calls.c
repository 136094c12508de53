/* Preloaded into a test: fails one call on the files in a folder, as Linux does. The changes that were not synced are lost, but stay
   readable until lose_cache(). Each descriptor that is open at that time reports the error once. FailingCalls.cs controls it. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NEXT(function) ({ static __typeof__(function) *next; next ? next : (next = dlsym(RTLD_NEXT, #function)); })

enum { MAX_DESCRIPTORS = 2048, MAX_FILES = 512, MAX_CHANGES = 65536, MAX_PAGE = 4096, ALL_SYNCS = -1 };
enum state { SAFE, DIRTY, LOST };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char folder[4096], failing_call[32], has_error[MAX_DESCRIPTORS];
static int failed, calls_left, error, last_written, file_count, change_count;
static struct { ino_t inode; int descriptor; } files[MAX_FILES]; /* kept open, so that no inode is used twice */
static struct change { int file; off_t start, end; enum state state; } changes[MAX_CHANGES];

static int is_in_folder(const char *path) { return folder[0] && strncmp(path, folder, strlen(folder)) == 0; }

/* Takes the lock if the descriptor is in the folder. */
static int enter(int descriptor, struct stat *status)
{
    char link[64], path[4096] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    if (!folder[0] || readlink(link, path, sizeof path - 1) < 0 || !is_in_folder(path) || fstat(descriptor, status))
        return 0;
    if (descriptor >= MAX_DESCRIPTORS)
        abort();
    pthread_mutex_lock(&lock);
    return 1;
}

static int leave(int fails)
{
    pthread_mutex_unlock(&lock);
    errno = fails ? error : errno;
    return -fails;
}

static int is_due(const char *call)
{
    last_written = -1;
    if (strcmp(call, failing_call) != 0 || calls_left <= 0 || --calls_left > 0)
        return 0;
    failed = 1;
    return 1;
}

static int file_of(int descriptor, ino_t inode)
{
    for (int i = 0; i < file_count; i++)
        if (files[i].inode == inode)
            return i;
    if (file_count == MAX_FILES)
        abort();
    files[file_count].inode = inode;
    files[file_count].descriptor = dup(descriptor);
    return file_count++;
}

static void end_changes(ino_t inode, enum state state)
{
    for (struct change *change = changes; change < changes + change_count; change++)
        if (files[change->file].inode == inode && change->state == DIRTY)
            change->state = state;
}

/* Returns whether a call that sends changes to the disk fails. */
static int send_fails(int descriptor, struct stat *status, const char *call)
{
    if (is_due(call)) {
        struct stat other;
        end_changes(status->st_ino, LOST);
        for (int i = 0; i < MAX_DESCRIPTORS; i++)
            has_error[i] = fstat(i, &other) == 0 && other.st_ino == status->st_ino && other.st_dev == status->st_dev;
    }
    int fails = has_error[descriptor];
    has_error[descriptor] = 0;
    return fails;
}

ssize_t pwrite64(int descriptor, const void *from, size_t count, off_t offset)
{
    struct stat status;
    if (!enter(descriptor, &status))
        return NEXT(pwrite64)(descriptor, from, count, offset);

    /* SQLite writes thousands of pages in a row, of which only the first counts. */
    if ((count > MAX_PAGE || descriptor != last_written) && is_due("write"))
        return leave(1);
    last_written = descriptor;
    struct change written = { file_of(descriptor, status.st_ino), offset, offset + count, DIRTY };
    for (struct change *change = changes; change < changes + change_count; change++)
        if (change->file == written.file && written.start <= change->start && change->start < written.end)
            change->start = written.end;
    if (change_count == MAX_CHANGES)
        abort();
    changes[change_count++] = written;
    leave(0);
    return NEXT(pwrite64)(descriptor, from, count, offset);
}

ssize_t pwrite(int descriptor, const void *from, size_t count, off_t offset) { return pwrite64(descriptor, from, count, offset); }

int sync_file_range(int descriptor, off_t offset, off_t count, unsigned flags)
{
    struct stat status;
    if (!enter(descriptor, &status))
        return NEXT(sync_file_range)(descriptor, offset, count, flags);
    return leave(calls_left == ALL_SYNCS || send_fails(descriptor, &status, "write-back"));
}

int fsync(int descriptor)
{
    struct stat status;
    if (!enter(descriptor, &status))
        return NEXT(fsync)(descriptor);
    int fails = send_fails(descriptor, &status, S_ISDIR(status.st_mode) ? "directory" : "sync");
    end_changes(status.st_ino, SAFE);
    return leave(fails || calls_left == ALL_SYNCS);
}

int fdatasync(int descriptor) { return fsync(descriptor); }

int close(int descriptor)
{
    struct stat status;
    if (!enter(descriptor, &status))
        return NEXT(close)(descriptor);
    int writes = (fcntl(descriptor, F_GETFL) & O_ACCMODE) != O_RDONLY;
    int fails = writes && send_fails(descriptor, &status, "close");
    has_error[descriptor] = 0;
    NEXT(close)(descriptor);
    return leave(fails);
}

int rename(const char *from, const char *to)
{
    pthread_mutex_lock(&lock);
    return leave(is_in_folder(to) && is_due("rename")) ? -1 : NEXT(rename)(from, to);
}

/* Of the calls of one kind, the one with this number fails. The first has 1. */
void fail_call(const char *in_folder, const char *call, int number, int with)
{
    pthread_mutex_lock(&lock);
    strncpy(folder, in_folder, sizeof folder - 1);
    strncpy(failing_call, call, sizeof failing_call - 1);
    calls_left = number;
    error = with;
    failed = 0;
    last_written = -1;
    leave(0);
}

int has_failed(void) { return failed; }

/* Ends the faults, and overwrites all that a power failure would lose. */
void lose_cache(void)
{
    struct stat status;
    pthread_mutex_lock(&lock);
    for (struct change *change = changes; change < changes + change_count; change++) {
        int descriptor = files[change->file].descriptor;
        fstat(descriptor, &status);
        off_t length = (change->end < status.st_size ? change->end : status.st_size) - change->start;
        if (change->state != SAFE && length > 0) {
            void *zeros = calloc(length, 1);
            NEXT(pwrite64)(descriptor, zeros, length, change->start);
            free(zeros);
        }
    }
    while (file_count > 0)
        NEXT(close)(files[--file_count].descriptor);
    memset(has_error, 0, sizeof has_error);
    change_count = 0;
    folder[0] = 0;
    leave(0);
}

/* Preloaded into a replica: its disk fails as the file that DISK_FAULTS names says at the moment. DiskFaults.cs writes it. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Of a number of faults, -1 means every one from now on. */
static struct {
    atomic_int syncs_hang, fsyncs_fail, fdatasyncs_fail;
    atomic_int reads_fail, reads_before; /* of a database or its WAL: how many are still done */
    atomic_int quota_exceeded;           /* until the reserve is deleted */
    atomic_int sync_delay;               /* in milliseconds */
} none, *faults = &none;

/* The C library's own function, looked up once: a look-up waits for others that load libraries. */
#define NEXT(function) ({ static __typeof__(function) *next; next ? next : (next = dlsym(RTLD_NEXT, #function)); })

__attribute__((constructor)) static void begin(void)
{
    const char *path = getenv("DISK_FAULTS");
    int file = path ? open(path, O_RDWR) : -1;
    void *map = file < 0 ? MAP_FAILED : mmap(NULL, sizeof none, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (map != MAP_FAILED)
        faults = map;
    if (file >= 0)
        close(file);
    atomic_store(&faults->fsyncs_fail, 0); /* else it would refuse to start */
    atomic_store(&faults->fdatasyncs_fail, 0);
}

static int take(atomic_int *left)
{
    int now = atomic_load(left);
    while (now > 0 && !atomic_compare_exchange_weak(left, &now, now - 1))
        ;
    return now != 0;
}

static int is_database(int descriptor)
{
    char link[64], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length < 0 ? 0 : length] = 0;
    return strstr(path, "/replica.db") != NULL;
}

static int fail(int with)
{
    errno = with;
    return -1;
}

static int sync_fails(atomic_int *left)
{
    while (atomic_load(&faults->syncs_hang))
        usleep(1000);
    usleep(1000 * atomic_load(&faults->sync_delay));
    return take(left);
}

static ssize_t read_file(int descriptor, void *to, size_t count, off_t offset)
{
    if (atomic_load(&faults->reads_fail) && is_database(descriptor) && !take(&faults->reads_before))
        return fail(EIO);
    return NEXT(pread64)(descriptor, to, count, offset);
}

static ssize_t write_file(int descriptor, const void *from, size_t count, off_t offset)
{
    if (atomic_load(&faults->quota_exceeded))
        return fail(EDQUOT);
    return NEXT(pwrite64)(descriptor, from, count, offset);
}

int fsync(int descriptor) { return sync_fails(&faults->fsyncs_fail) ? fail(EIO) : NEXT(fsync)(descriptor); }

int fdatasync(int descriptor) { return sync_fails(&faults->fdatasyncs_fail) ? fail(EIO) : NEXT(fdatasync)(descriptor); }

ssize_t pread(int descriptor, void *to, size_t count, off_t offset) { return read_file(descriptor, to, count, offset); }

ssize_t pread64(int descriptor, void *to, size_t count, off_t offset) { return read_file(descriptor, to, count, offset); }

ssize_t pwrite(int descriptor, const void *from, size_t count, off_t offset) { return write_file(descriptor, from, count, offset); }

ssize_t pwrite64(int descriptor, const void *from, size_t count, off_t offset) { return write_file(descriptor, from, count, offset); }

int unlink(const char *path)
{
    const char *name = strrchr(path, '/');
    if (name && strcmp(name, "/reserve") == 0)
        atomic_store(&faults->quota_exceeded, 0);
    return NEXT(unlink)(path);
}

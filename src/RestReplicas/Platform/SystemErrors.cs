namespace RestReplicas.Platform;

/// <summary>
/// Interprets the system's error codes. In an <see cref="IOException"/>, the HResult is the errno on Unix, and an HRESULT on Windows.
/// </summary>
internal static class SystemErrors
{
    // These numbers are the same on Linux and macOS.
    public const int NotPermitted = 1; // EPERM
    public const int Interrupted = 4; // EINTR
    public const int InputOutput = 5; // EIO
    public const int AccessDenied = 13; // EACCES
    public const int NoSpace = 28; // ENOSPC
    private const int NoDevice = 6; // ENXIO
    private const int Invalid = 22; // EINVAL
    private const int OutOfRange = 34; // ERANGE

    private const int WindowsAccessDenied = unchecked((int)0x80070005); // ERROR_ACCESS_DENIED
    private const int WindowsSharingViolation = unchecked((int)0x80070020); // ERROR_SHARING_VIOLATION
    private const int WindowsDiskFull = unchecked((int)0x80070070); // ERROR_DISK_FULL
    private const int WindowsQuotaExceeded = unchecked((int)0x8007050F); // ERROR_DISK_QUOTA_EXCEEDED

    /// <summary>Whether the disk is full, or a quota is used up.</summary>
    public static bool IsDiskFull(int error) => error is NoSpace or WindowsDiskFull or WindowsQuotaExceeded || IsQuotaExceeded(error);

    /// <summary>EDQUOT, which has another number on each system.</summary>
    public static bool IsQuotaExceeded(int errno) => CurrentSystem.IsLinux ? errno == 122 : CurrentSystem.IsMacOS && errno == 69;

    /// <summary>Whether the file system lacks a call: EINVAL, or ENOSYS, ENOTSUP and EOPNOTSUPP, whose numbers differ.</summary>
    public static bool IsUnsupported(int errno) =>
        CurrentSystem.IsLinux ? errno is Invalid or 38 or 95 : errno is Invalid or 45 or 78 or 102;

    /// <summary>Whether SQLite reports a read that fails with this error as damaged data. It does so only on Unix.</summary>
    public static bool IsDamageForSqlite(int error) => !CurrentSystem.IsWindows && error is InputOutput or NoDevice or OutOfRange;

    /// <summary>
    /// Whether Windows may have refused a rename because another program has the source, the target or a file below open.
    /// </summary>
    public static bool MayBeOpenElsewhere(int error) => error is WindowsSharingViolation or WindowsAccessDenied;
}

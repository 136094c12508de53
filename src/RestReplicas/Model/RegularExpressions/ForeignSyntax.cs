namespace RestReplicas.Model.RegularExpressions;

/// <summary>Syntax of Python, Rust or POSIX that is plain characters in ECMA-262. Stored schemas have it, so it is not refused.</summary>
[Flags]
internal enum ForeignSyntax
{
    None = 0,

    /// <summary><c>[[:alnum:]]</c></summary>
    PosixClass = 1,

    /// <summary><c>{,3}</c></summary>
    OmittedMinimum = 2,
}

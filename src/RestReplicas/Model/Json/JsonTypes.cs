namespace RestReplicas.Model.Json;

/// <summary>The types of the keyword <c>type</c>. A value has exactly one of them, and never <see cref="Integer"/>.</summary>
[Flags]
internal enum JsonTypes : byte
{
    None = 0,
    Object = 1,
    Array = 2,
    String = 4,
    Number = 8,
    Integer = 16,
    Boolean = 32,
    Null = 64,
    Any = Object | Array | String | Number | Boolean | Null,
}

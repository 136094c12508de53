namespace RestReplicas.Api.BulkChanges;

/// <summary>The kinds of values that the guard tells apart: the types of JSON without null, and times apart from other strings.</summary>
[Flags]
internal enum ValueKinds
{
    None = 0,
    Boolean = 1,
    Number = 2,
    Time = 4,
    Text = 8,
    Array = 16,
    Object = 32,
    String = Time | Text,
    All = Boolean | Number | String | Array | Object,
}

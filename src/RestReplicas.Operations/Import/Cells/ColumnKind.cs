namespace RestReplicas.Operations.Import.Cells;

/// <summary>The type that the cells of a column have in documents.</summary>
internal enum ColumnKind
{
    Text,
    Number,
    Boolean,
    Date,
}

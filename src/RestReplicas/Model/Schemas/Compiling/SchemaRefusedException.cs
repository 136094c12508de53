namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>Ends compiling at the first error. <see cref="CompiledSchema.Compile"/> returns the error as a value.</summary>
internal sealed class SchemaRefusedException(SchemaError error) : Exception(error.Detail)
{
    public SchemaError Error => error;
}

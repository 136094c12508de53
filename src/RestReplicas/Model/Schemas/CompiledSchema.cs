using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas.Compiling;
using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas;

/// <summary>A JSON Schema of draft 2020-12 or 7 that validates documents with a limited amount of work. It is immutable.</summary>
public sealed class CompiledSchema
{
    /// <summary>The length of the longest schema, in bytes.</summary>
    public const int MaxBytes = 1024 * 1024;

    /// <summary>At most about 0.3 s of one processor.</summary>
    public const long DefaultBudget = 250_000_000;

    private static readonly ValidationResult.Valid Valid = new();
    private static readonly ValidationResult.TooCostly TooCostly = new();
    private static readonly SchemaError Unexplained = new("#", "The document does not fit the schema. Finding the place takes too long.");

    private readonly SchemaNode _root;

    private CompiledSchema(SchemaNode root, SchemaCompiler compiler)
    {
        _root = root;
        UnknownKeywords = compiler.UnknownKeywords;
        PatternHints = compiler.PatternHints;
    }

    /// <summary>
    /// The first 20 keywords that have no effect: those that no draft has, formats that are not checked, as <c>format uri</c>, and rules
    /// that draft 7 ignores, as <c>maxItems beside $ref</c>.
    /// </summary>
    public IReadOnlyList<string> UnknownKeywords { get; }

    /// <summary>The advice for patterns whose syntax has another meaning here than their author may expect.</summary>
    public IReadOnlyList<string> PatternHints { get; }

    /// <summary>The keywords that restrict values.</summary>
    public static IReadOnlyCollection<string> Rules => Draft.Rules;

    /// <summary>Returns null and an error if the schema is not valid or not supported. It never fetches another schema.</summary>
    public static CompiledSchema? Compile(ReadOnlyMemory<byte> utf8Json, out SchemaError? error)
    {
        try
        {
            using var source = new SchemaSource();
            source.Parse(utf8Json.Span);
            var compiler = new SchemaCompiler(source);
            var root = compiler.Compile();
            error = null;
            return new(root, compiler);
        }
        catch (SchemaRefusedException refusal)
        {
            error = refusal.Error;
            return null;
        }
    }

    /// <summary>
    /// Validates a document. The same arguments always have the same result, and a budget below the default has either the result of the
    /// default or <see cref="ValidationResult.TooCostly"/>.
    /// </summary>
    /// <param name="document">A JSON value in valid UTF-8, without duplicate keys.</param>
    /// <exception cref="JsonException">The document is not JSON.</exception>
    public ValidationResult Validate(ReadOnlyMemory<byte> document, WorkBudget work)
    {
        using var tree = new JsonTree();
        if (!tree.TryParse(document.Span, work))
        {
            return TooCostly;
        }

        using var run = new Evaluation(tree, work);
        var fits = run.Fits(_root, JsonTree.Root);
        if (work.IsSpent)
        {
            return TooCostly;
        }

        if (fits)
        {
            return Valid;
        }

        // Only invalid documents pay for messages, in a second pass.
        var failures = run.Explain(_root, JsonTree.Root);
        if (work.IsSpent && work.Units < DefaultBudget)
        {
            return TooCostly;
        }

        var errors = failures.Distinct().Select(failure => new SchemaError(FragmentPointer.To(tree, failure.Value), failure.Detail));
        return new ValidationResult.Invalid([.. errors.DefaultIfEmpty(Unexplained)]);
    }

    /// <summary>Whether the schema names the field at a path.</summary>
    public bool Declares(IReadOnlyList<string> names) => DeclaredFields.Contain(_root, names);
}

namespace RestReplicas.Client;

/// <summary>Conditions of the cluster that C# lacks, for the predicates of queries.</summary>
public static class ReplicaFunctions
{
    private const CompareOptions Lenient =
        CompareOptions.IgnoreCase | CompareOptions.IgnoreNonSpace | CompareOptions.IgnoreWidth | CompareOptions.IgnoreKanaType;

    /// <summary>
    /// Whether a string contains a part, whatever its case and accents: <c>mul</c> finds Müller. There are no wildcards. Outside a query,
    /// the invariant culture compares, whose rules differ from the cluster's for some characters.
    /// </summary>
    /// <param name="text">A property of the document. Null contains nothing.</param>
    /// <param name="part">The string that a user has typed.</param>
    public static bool Like(string? text, string part) =>
        text is not null && CultureInfo.InvariantCulture.CompareInfo.IndexOf(text, part, Lenient) >= 0;
}

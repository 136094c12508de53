namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Indexes of one kind, on the fields of <see cref="DocumentGenerator"/>.</summary>
/// <param name="Lists">The paths of each index, separated by commas.</param>
/// <param name="Options">More fields of each definition.</param>
internal sealed record IndexSet(string Kind, string[] Lists, string Options = "")
{
    public static readonly IndexSet None = new("none", []);

    public static readonly IndexSet[] All =
    [
        None,
        new("plain", ["a", "b", "a.a", "a.b", "a.b.a", "a.0", "a.0.b", "tags", "tags.0", "lines", "lines.sku", "name", "at"]),
        new("elements", ["a[]", "b[]", "a.b[]", "tags[]", "lines[]", "name[]", "at[]"]),
        new("fields of elements", ["lines[].sku", "lines[].size", "lines[].price", "a[].a", "a[].b", "a[].b.a", "a[].0", "a.a[].b"]),
        new("paired", ["lines[].sku,lines[].size", "lines[].size,lines[].price,n", "a[].a,a[].b", "n,lines[].sku,lines[].size"]),
        new("compound", ["n,name", "n,at", "a,b", "b,a.b", "n,tags[]", "tags[],at", "lines[].sku,n", "lines.sku,name", "b,n,name"]),
        new("folded", ["name[folded]", "n,name[folded]", "tags[],name[folded]"]),

        // No document holds values, so none is refused. Lists have to find them all the same.
        new(
            "unique",
            ["name", "a", "tags[]", "lines[].sku", "lines[].size,lines[].price", "n,at"],
            ""","unique":true,"ignoreCase":true,"filter":{"serial":-1}"""),
    ];

    public IReadOnlyList<string[]> Paths { get; } = Array.ConvertAll(Lists, list => list.Split(','));

    public IEnumerable<string> Definitions =>
        Paths.Select(paths => $$"""{"paths":{{Dice.ArrayOf(paths.Select(Dice.Quote))}}{{Options}}}""");
}

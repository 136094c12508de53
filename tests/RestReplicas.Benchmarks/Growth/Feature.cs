namespace RestReplicas.Benchmarks.Growth;

/// <summary>A row of the benchmark `growth`: one run of a program.</summary>
/// <param name="Through">The interface that the program uses.</param>
/// <param name="Words">The program and its arguments.</param>
internal sealed record Feature(string Name, string Through, string[] Words)
{
    private static readonly string Script = Path.Combine(Programs.Repository, "tests", "RestReplicas.Benchmarks", "Growth", "main.mjs");

    /// <summary>The output after which a program that does not end by itself is done.</summary>
    public string? DoneAt { get; private init; }

    /// <summary>Returns the features in the order in which they must run.</summary>
    /// <param name="url">The address of an empty node.</param>
    public static IReadOnlyList<Feature> All(string url, int documents)
    {
        var count = documents.ToString(CultureInfo.InvariantCulture);
        return
        [
            JavaScript("load", "load all, in batches"),
            Http("index", "create an index"),
            Http("get", "get 1,000 documents"),
            Http("page", "1,000 pages by an index"),
            Http("search", "search for a word"),
            Http("sorted", "list all in pages of 100, sorted without an index"),
            JavaScript("list", "list all"),
            DotNet("list", "list all"),
            JavaScript("sorted", "list a tenth, sorted without an index"),
            DotNet("sorted", "list a tenth, sorted without an index"),
            JavaScript("totals", "totals by customer"),
            DotNet("totals", "totals by customer"),
            JavaScript("subscription", "a new subscription handles a tenth"),
            DotNet("subscription", "a new subscription handles a tenth"),
            JavaScript("live", "a live list shows 20 changes"),
            Export("ndjson"),
            Export("csv"),
            Export("xlsx"),
            Export("postgresql"),
            Tool("backup", ["backup", "--from", url, "--output", "backup.db"]),
            Tool("open the backup", ["open", "--from", "backup.db"]) with { DoneAt = "API key" },
            Http("validate", "check all against a schema"),
            JavaScript("feed", "patch a tenth, and read that from the feed"),
            JavaScript("undo", "delete a tenth, and undo that"),
            DotNet("undo", "delete a tenth, and undo that"),
            Http("past", "patch a tenth, and list all as they were before"),
            JavaScript("versions", "write a version for each 100 documents, and list them"),
            Http("erase", "delete and erase a tenth"),
            JavaScript("expiry", "load a tenth that expires, until the feed reports that"),
            Http("unique", "create a unique index"),
            DotNet("load", "load all, in batches"),
            Import("ndjson"),
            Import("csv"),
            Import("xlsx"),
            Http("empty", "empty the collection"),
        ];

        Feature Http(string call, string name) => new(name, "HTTP", [Needed.NodeWithMongoDriver, Script, "http", call, url, count]);

        Feature JavaScript(string call, string name) =>
            new(name, "JavaScript", [Needed.NodeWithMongoDriver, Script, "client", call, url, count]);

        Feature DotNet(string call, string name) =>
            new(name, ".NET", [Programs.DotNet, typeof(Feature).Assembly.Location, TicketCalls.Command, call, url, count]);

        Feature Export(string format) => Tool(
            $"export as {format}",
            ["export", "--from", url, "--collection", "tickets", "--format", format, "--output", $"tickets.{format}"]);

        Feature Import(string format) =>
            Tool($"import {format}", ["import", $"tickets.{format}", "--to", url, "--collection", $"from-{format}"]);

        static Feature Tool(string name, string[] arguments) => new(name, "the tool", [Programs.DotNet, Programs.Local, .. arguments]);
    }
}

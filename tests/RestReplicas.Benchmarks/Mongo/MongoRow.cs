namespace RestReplicas.Benchmarks.Mongo;

/// <summary>A row of the comparison with MongoDB.</summary>
/// <param name="Word">The row's name for <c>--only</c>.</param>
/// <param name="Call">The name of its call in orders.mjs, workers.mjs, whole-answers.mjs, tasks.mjs or new-collection.mjs.</param>
internal sealed record MongoRow(string Word, string Name, string Call, int Callers)
{
    /// <summary>Reads come before writes, so that no store is measured while it cleans up after a burst of them.</summary>
    public static IReadOnlyList<MongoRow> All { get; } =
    [
        new("load", "load, in batches of 1,000", "load", Callers: 1),
        new("get-1", "get", "get", Callers: 1),
        new("get-64", "get", "get", Callers: 64),
        new("customer", "100 orders of a customer", "customer", Callers: 4),
        new("open", "the newest 20 that are open", "open", Callers: 4),
        new("paid", "the newest 20 that are paid", "paid", Callers: 4),
        new("or", "101 orders by `$or` of two indexed fields", "or", Callers: 4),
        new("product", "100 orders by an indexed `lines.sku`", "product", Callers: 4),
        new("ids", "1,000 orders by `$in` of their ids", "ids", Callers: 4),
        new("search", "search for a part of a name", "search", Callers: 1),
        new("sums", "sums by status", "sums", Callers: 1),
        new("sales", "sales by product", "sales", Callers: 1),
        new("put-1", "put", "put", Callers: 1),
        new("put-64", "put", "put", Callers: 64),
        new("counter", "one counter", "counter", Callers: 64),
        new("claim", "claim 5,000 jobs", "claim", Callers: 64) { Group = "workers" },
        new("upsert", "upsert 100 counters by a unique name", "upsert", Callers: 64) { Group = "workers" },
        Whole("count-paid", "count two thirds of the orders by an index"),
        Whole("count-open", "count 2 % of the orders by an index"),
        Whole("count-scan", "count a tenth of the orders without an index"),
        Whole("largest", "the ten largest, without an index"),
        Whole("scan", "one order by a field without an index"),
        Whole("by-customer", "totals by customer"),
        Whole("by-product", "totals by product"),
        Whole("top-customers", "the top ten customers"),
        Whole("bulk-patch", "patch 2 % by an index"),
        Whole("bulk-delete", "delete the newest 10 % by an index"),
        Task("list-sorted", "documents of a list of a tenth, sorted without an index"),
        Task("list", "documents of a list of the whole collection"),
        Task("get-many", "get 100 by id"),
        Task("export-csv", "documents exported as CSV"),
        Task("export-ndjson", "documents exported as NDJSON"),
        Task("backup", "documents in a backup"),
        Task("put-large", "put a document of 400 KB"),
        Task("patch-large", "patch one field of a document of 400 KB"),
        Task("upsert-unique", "upsert by a unique value") with { Callers = 16 },
        Task("increment", "increment a field") with { Callers = 16 },
        Task("load-schema", "documents loaded in batches under a schema"),
        Task("import-few", "records imported from a file of 20"),
        Task("import-csv", "records imported from CSV"),
        Task("import-ndjson", "records imported from NDJSON"),
        Step("index", "after the load: an index on status and time"),
        Step("unique-index", "then a unique index on a number that grows with the ids"),
        Step("unique-random", "then a unique index on an e-mail address, which is random"),
        Step("count-nested", "then count a quarter by a nested field without an index"),
        Step("patch-unique", "then patch 2 %"),
        Step("delete-unique", "then delete the newest 10 %, found by a scan"),
    ];

    /// <summary>The name for <c>--only</c> that selects all rows of this kind.</summary>
    public string Group { get; private init; } = "everyday";

    /// <summary>Whether a round takes a fixed time. In the other rows, it has a fixed amount of work.</summary>
    public bool IsEveryday => Group == "everyday";

    /// <summary>Whether the row needs MongoDB's tools, and stores that have no other documents.</summary>
    public bool IsTask => Group == "tasks";

    /// <summary>Whether each round needs empty stores.</summary>
    public bool NeedsNewStores => Group == "indexes";

    private static MongoRow Step(string word, string name) => new(word, name, word, Callers: 1) { Group = "indexes" };

    private static MongoRow Task(string word, string name) => new(word, name, word, Callers: 1) { Group = "tasks" };

    private static MongoRow Whole(string word, string name) => new(word, name, word, Callers: 1) { Group = "whole" };
}

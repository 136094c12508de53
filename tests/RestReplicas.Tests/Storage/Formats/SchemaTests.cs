using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage;

namespace RestReplicas.Tests.Storage.Formats;

/// <summary>schema.sql only documents the tables, so these tests keep it true.</summary>
public sealed partial class SchemaTests : FolderTest
{
    private static string Documented => File.ReadAllText(Path.Combine(Programs.Repository, "src/RestReplicas/Storage/schema.sql"));

    [Fact]
    public void The_documented_schema_equals_that_of_a_new_database_at_the_newest_level()
    {
        var actual = DescribeNewDatabase();
        var documented = DescribeScript(Documented);

        var missing = actual.Except(documented).Select(statement => $"schema.sql lacks: {statement}");
        var extra = documented.Except(actual).Select(statement => $"The database lacks: {statement}");
        var differences = string.Join('\n', missing.Concat(extra));
        Assert.True(differences.Length == 0, differences);
    }

    [Theory]
    [InlineData("voted_for BLOB", "voted_for TEXT")]
    [InlineData("voted_for BLOB", "voted_for BLOB NOT NULL")]
    [InlineData("DEFAULT 0", "DEFAULT 1")]
    [InlineData("CHECK (only = 1)", "CHECK (only = 2)")]
    [InlineData("PRIMARY KEY (number, key, id)", "PRIMARY KEY (number, id, key)")]
    [InlineData("UNIQUE (rule, key)", "UNIQUE (key)")]
    [InlineData("STRICT, WITHOUT ROWID", "STRICT")]
    [InlineData("STRICT, WITHOUT ROWID", "WITHOUT ROWID")]
    [InlineData("CREATE INDEX deleted", "CREATE UNIQUE INDEX deleted")]
    [InlineData("WHERE kind = 2", "WHERE kind = 1")]
    [InlineData("CREATE INDEX erased_by_entry ON erased (idx);", "")]
    public void The_comparison_notices_a_changed_column_or_index(string original, string changed)
    {
        var script = Documented.Replace(original, changed, StringComparison.Ordinal);

        Assert.NotEqual(DescribeScript(Documented), DescribeScript(script));
    }

    private static List<string> DescribeScript(string script)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        connection.Execute(script);
        return Describe(connection);
    }

    /// <summary>
    /// Returns the statement of each table and index, without comments and layout. SQLite includes added columns in that statement.
    /// </summary>
    private static List<string> Describe(SqliteConnection connection)
    {
        var statements = connection.Query<string>("SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name");
        return [.. statements.Select(Normalize)];
    }

    private static string Normalize(string statement)
    {
        var tokens = Token().Matches(Comment().Replace(statement, ""));
        return string.Join(' ', tokens.Select(token => token.Value));
    }

    [GeneratedRegex("--.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\w+|\S")]
    private static partial Regex Token();

    private List<string> DescribeNewDatabase()
    {
        var file = Path.Combine(Folder, "replica.db");
        DatabaseFormat.Create(file, "test", replacement: false);
        using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        connection.Open();
        DatabaseFormat.Raise(connection, ClusterLevel.Newest);
        return Describe(connection);
    }
}

namespace RestReplicas.CommandLine.Tests.Import;

public sealed class PlaceholderTests
{
    private const string Orders = "city,region,shipped\nReims,NULL,1996-07-16\nRio,RJ,NULL\nLyon,NULL,1996-07-15\n";

    [Fact]
    public void A_placeholder_among_texts_stays_and_its_column_gets_a_note()
    {
        var lines = ImportReader.Description("orders.csv", Orders).Split('\n');

        Assert.Equal("""{"city":"Reims","region":"NULL","shipped":"1996-07-16"}""", ImportReader.Documents("orders.csv", Orders)[0]);
        var note = Assert.Single(lines, line => line.Contains("--missing", StringComparison.Ordinal));
        Assert.Matches("^  region .*'NULL' stays text.* --missing .?NULL.*changes the ids", note);
    }

    [Fact]
    public void The_advice_of_the_note_leaves_the_placeholder_out()
    {
        var documents = ImportReader.Documents("orders.csv", Orders, new() { Missing = new HashSet<string> { "NULL" } });

        Assert.Equal("""{"city":"Reims","shipped":"1996-07-16"}""", documents[0]);
    }
}

using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.State;

/// <summary>
/// The file beside a database that says how far the background check has come. It is only a hint, and is not synced: without it, a pass
/// begins again.
/// </summary>
internal sealed class CheckBookmark(string database)
{
    private readonly string _file = Path.Combine(Path.GetDirectoryName(database)!, "checked");

    /// <summary>Returns the last row that was read; null if no pass was under way.</summary>
    public (DigestTable Table, long Row)? Read()
    {
        (DigestTable, long)? place = null;
        Try(() =>
        {
            var numbers = File.Exists(_file) ? JsonSerializer.Deserialize<long[]>(File.ReadAllBytes(_file)) : null;
            if (numbers is [>= 0 and <= byte.MaxValue and var table, var row])
            {
                place = ((DigestTable)table, row);
            }
        });
        return place;
    }

    public void Write((DigestTable Table, long Row) place) =>
        Try(() => File.WriteAllText(_file, JsonSerializer.Serialize<long[]>([(long)place.Table, place.Row])));

    public void Delete() => Try(() => File.Delete(_file));

    private static void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            // The check goes on, even on a full disk.
        }
    }
}

using System.Collections;
using System.Reflection;
using Microsoft.Data.Sqlite;
using RestReplicas.Model.Indexes;
using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>Lists what the writer has in memory. It follows all fields, so a new cache is compared unless it is named here.</summary>
internal static class CacheDump
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly HashSet<string> LeftOut =
    [
        // Set again for each entry or transaction.
        "StateMachine._changed", "StateMachine._outcomeRow", "StateMachine.OutcomeBytes", "RunningDigest.Changes", "HistoryWriter._entry",
        "HistoryWriter._author", "HistoryWriter._kind", "HistoryWriter._nextNumber", "IdempotencyKeys._applied",
        "StateMachine.Weight",

        // Hints and progress, which the file does not have.
        "DocumentTable._rowNumbers", "HistoryWriter._searched", "HistoryWriter._protectedUntil", "HistoryWriter._isDue",
        "HistoryWriter._dueAbove", "LogStore._sizes", "LogStore._rolledBackTicket",

        // Compared entry by entry.
        "LogStore._unapplied",

        // Megabytes of mostly empty slots. The keys are also in RecentKeys, and their number is compared.
        "KeyIndex._last", "KeyIndex._blocks",
    ];

    /// <summary>Loads what is read only when needed, and lists the state.</summary>
    public static List<string> Of(StateMachine state)
    {
        _ = state.State;
        state.Keys.PrepareTrim(0);
        typeof(IndexContents).GetMethod("Load", Members)!.Invoke(state.Indexes, null);
        if (state.State.Format.HasBulkRecords)
        {
            var records = (BulkRecordTable)typeof(StateMachine).GetField("_bulkRecords", Members)!.GetValue(state)!;
            records.RemoveExpired(now: 0); // removes nothing
        }

        return Of((object)state);
    }

    public static List<string> Of(object cache)
    {
        var lines = new List<string>();
        Add(lines, "", cache, visited: new(ReferenceEqualityComparer.Instance));
        return lines;
    }

    private static void Add(List<string> lines, string path, object? value, HashSet<object> visited)
    {
        switch (value)
        {
            case null or SqliteConnection or SqliteStatement or Delegate or Lock or StorageOptions or Microsoft.Extensions.Logging.ILogger:
                break;
            case string or IFormattable or bool or IndexPaths or UniqueDefinition:
                lines.Add($"{path} = {(value as IndexPaths)?.Text ?? value}");
                break;
            case byte[] bytes:
                lines.Add($"{path} = {Convert.ToHexString(bytes)}");
                break;
            case ReadOnlyMemory<byte> memory:
                Add(lines, path, memory.ToArray(), visited);
                break;
            case ByteWriter writer:
                Add(lines, path, writer.Written.ToArray(), visited);
                break;
            case IEnumerable elements:
                var described = elements.Cast<object>().Select(element => string.Join("; ", Of(element)));
                lines.AddRange(described.Order(StringComparer.Ordinal).Select(element => $"{path} has {element}"));
                break;
            default:
                AddFields(lines, path, value, visited);
                break;
        }
    }

    private static void AddFields(List<string> lines, string path, object value, HashSet<object> visited)
    {
        if (!visited.Add(value))
        {
            return;
        }

        foreach (var field in value.GetType().GetFields(Members))
        {
            var name = field.Name.TrimStart('<').Split('>')[0]; // without the decoration of properties and captured parameters
            if (!LeftOut.Contains($"{value.GetType().Name}.{name}"))
            {
                Add(lines, $"{path}.{name}", field.GetValue(value), visited);
            }
        }
    }
}

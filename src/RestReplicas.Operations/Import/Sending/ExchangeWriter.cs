namespace RestReplicas.Operations.Import.Sending;

/// <summary>
/// Writes documents that take unique values from each other. The holder of a value is written before the document that needs the value.
/// Documents that wait for each other in a circle are written in one batch, which the cluster judges by its final state.
/// </summary>
/// <param name="sender">A sender that puts refused documents aside.</param>
internal sealed class ExchangeWriter(BatchSender sender, ImportReport report, IReadOnlyList<Outgoing> documents)
{
    private readonly Dictionary<(string Collection, string Id), Outgoing> _waiting = documents.ToDictionary(document => document.Key);

    /// <summary>Each group is one batch, and needs a value of the group above it.</summary>
    private readonly Stack<List<Outgoing>> _groups = [];

    /// <summary>The documents of all groups.</summary>
    private readonly HashSet<(string Collection, string Id)> _begun = [];

    public async Task WriteAll()
    {
        foreach (var document in documents)
        {
            TryBegin(document.Key);
            while (_groups.TryPeek(out var group))
            {
                await Write(group);
            }
        }
    }

    private async Task Write(List<Outgoing> group)
    {
        if (group.Count > BatchSender.MaxDocuments)
        {
            var reason = $"{group.Count:N0} documents exchange values of a unique index, which is more than one batch can do. "
                + "Delete the index, import them, and define the index again";
            group.ForEach(document => report.PutAside(new Refusal(document, reason)));
            EndGroup();
            return;
        }

        if (group.Count == 0 || await sender.TryWrite(group) is not { } error)
        {
            EndGroup();
            return;
        }

        var refusal = Refusal.Of(group[error.Operation ?? 0], error);
        if (refusal.Holder is not { } holder)
        {
            await sender.Send(group);
            EndGroup();
        }
        else if (_begun.Contains(holder) && !group.Exists(document => document.Key == holder))
        {
            MergeGroupsDownTo(holder);
        }
        else if (!TryBegin(holder))
        {
            // The holder keeps its value.
            report.PutAside(refusal);
            group.Remove(refusal.Document);
            _begun.Remove(refusal.Document.Key);
        }
    }

    private bool TryBegin((string Collection, string Id) key)
    {
        if (!_waiting.Remove(key, out var document))
        {
            return false;
        }

        _groups.Push([document]);
        _begun.Add(key);
        return true;
    }

    private void EndGroup() => _begun.ExceptWith(_groups.Pop().Select(document => document.Key));

    private void MergeGroupsDownTo((string Collection, string Id) holder)
    {
        var circle = new List<Outgoing>();
        List<Outgoing> group;
        do
        {
            group = _groups.Pop();
            circle.AddRange(group);
        }
        while (!group.Exists(document => document.Key == holder));

        _groups.Push(circle);
    }
}

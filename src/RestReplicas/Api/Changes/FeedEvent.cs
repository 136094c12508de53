using RestReplicas.Api.Http.Bodies;
using RestReplicas.Storage.Log;

namespace RestReplicas.Api.Changes;

/// <summary>The changes of one log entry, and their text as a server-sent event, shared by all streams that send the event.</summary>
internal sealed class FeedEvent(ChangeSet changes)
{
    /// <summary>The approximate size of a change without its document.</summary>
    private const int BytesPerChange = 256;

    private readonly ArrayBufferWriter<byte>?[] _texts = new ArrayBufferWriter<byte>?[2];

    public Position At => changes.At;

    public ChangeSet Changes => changes;

    /// <summary>Returns the part of this event that the request includes; null if there is none.</summary>
    public FeedEvent? For(ChangeFeedRequest request)
    {
        if (request.Select(changes) is not { } included)
        {
            return null;
        }

        return ReferenceEquals(included, changes) ? this : new FeedEvent(included);
    }

    public ReadOnlySpan<byte> Text(bool withDocuments) => (_texts[withDocuments ? 1 : 0] ??= Format(withDocuments)).WrittenSpan;

    private ArrayBufferWriter<byte> Format(bool withDocuments)
    {
        var size = changes.Changes.Sum(change => BytesPerChange + (withDocuments ? change.Body.Length : 0));
        size += changes.Changes.Sum(change => change.Previous?.Length ?? 0);
        var text = new ArrayBufferWriter<byte>(size);
        var (name, data) = changes.Emptied is { } collection
            ? ("emptied", new EmptiedEvent(At.ToString(), collection, changes.Author))
            : (default(string), (object)ChangeEvent.Of(changes, withDocuments));
        ServerSentEventWriter.Format(text, name, At.ToString(), data);
        return text;
    }

    private sealed record EmptiedEvent(
        string Position, string Collection, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? DeletedBy);
}

namespace RestReplicas.Backups.Locations;

/// <summary>One response to a request for a list.</summary>
/// <param name="IsTruncated">Whether more pages follow; null if the server does not say.</param>
/// <param name="Next">The token of the next page; null if there is none.</param>
internal sealed record S3Page<TItem, TToken>(IEnumerable<TItem> Items, bool? IsTruncated, TToken? Next)
    where TToken : class;

/// <summary>
/// Reads all pages of a list, or throws: a part of a list would look like missing files. Servers differ in how they end a list, and may
/// repeat items and tokens, or send empty pages.
/// </summary>
internal static class S3Listing
{
    /// <summary>
    /// The maximum number of consecutive pages without a new item. A bucket with many delete markers can send empty pages.
    /// </summary>
    private const int MaxEmptyPages = 1000;

    /// <summary>The maximum number of those pages that have no new token either.</summary>
    private const int MaxRepeatedPages = 3;

    /// <param name="identify">Returns the value that is equal for repetitions of an item.</param>
    /// <param name="request">Requests the page of a token; the first page for null.</param>
    /// <returns>The distinct items, in any order.</returns>
    public static async Task<IReadOnlyCollection<TItem>> ReadAll<TItem, TToken>(
        string server, Func<TItem, string> identify, Func<TToken?, Task<S3Page<TItem, TToken>>> request)
        where TToken : class
    {
        var items = new Dictionary<string, TItem>();
        var tokens = new HashSet<TToken>();
        var emptyPages = 0;
        var repeatedPages = 0;
        TToken? token = null;
        while (emptyPages <= MaxEmptyPages && repeatedPages <= MaxRepeatedPages)
        {
            var page = await request(token);
            var known = items.Count;
            foreach (var item in page.Items)
            {
                items[identify(item)] = item;
            }

            if (!(page.IsTruncated ?? page.Next is not null))
            {
                return items.Values;
            }

            token = page.Next ?? throw Incomplete(server, "it says that more files follow, but gives no token for them");
            var isNewToken = tokens.Add(token);
            if (items.Count > known)
            {
                emptyPages = 0;
                repeatedPages = 0;
            }
            else
            {
                emptyPages++;
                repeatedPages += isNewToken ? 0 : 1;
            }
        }

        throw Incomplete(server, "its pages do not end, and have no new files");
    }

    private static IOException Incomplete(string server, string reason) =>
        new($"{server} does not list all files: {reason}. Check that it supports ListObjectsV2, and that no proxy caches its responses.");
}

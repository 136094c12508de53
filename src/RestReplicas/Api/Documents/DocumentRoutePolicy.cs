using Microsoft.AspNetCore.Routing.Matching;
using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Documents;

/// <summary>
/// Sends a request to a document if its path names a valid id and documents take its method. Routing ignores case and prefers literal
/// segments, so it would send a request for the document <c>_Schema</c> or <c>_Find</c> to the route of that name.
/// </summary>
public sealed class DocumentRoutePolicy : MatcherPolicy, IEndpointSelectorPolicy
{
    /// <summary>After the framework's policy for methods, whose order is negative.</summary>
    public override int Order => 0;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Count > 1 && endpoints.Any(IsOfDocument);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        if (NamesDocument(candidates))
        {
            for (var i = 0; i < candidates.Count; i++)
            {
                if (!IsOfDocument(candidates[i].Endpoint))
                {
                    candidates.SetValidity(i, false);
                }
            }
        }

        return Task.CompletedTask;
    }

    private static bool NamesDocument(CandidateSet candidates)
    {
        for (var i = 0; i < candidates.Count; i++)
        {
            if (candidates.IsValidCandidate(i) && IsOfDocument(candidates[i].Endpoint))
            {
                var names = candidates[i].Values!;
                return NameRules.CheckCollection((string)names["collection"]!) is null && NameRules.CheckId((string)names["id"]!) is null;
            }
        }

        return false;
    }

    private static bool IsOfDocument(Endpoint endpoint) => endpoint.Metadata.GetMetadata<DocumentRoute>() is not null;
}

/// <summary>Marks the routes of single documents for <see cref="DocumentRoutePolicy"/>.</summary>
public sealed record DocumentRoute;

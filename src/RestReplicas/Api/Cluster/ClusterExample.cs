using RestReplicas.Findings;

namespace RestReplicas.Api.Cluster;

/// <summary>The example of <c>GET /cluster</c>: the whole response of a healthy cluster with three nodes.</summary>
internal static class ClusterExample
{
    private const string SameOnAllNodes = """
        "term":7,"last":"7.48213","saved":48213,"commit":48213,"applied":"7.48213","logFrom":40960,
        "digest":{"index":48213,"version":3,"sum":"9f2c4b0e6a1d8357c0e4f7a29b6d1e38"},"damage":null,"storageLow":false,"draining":false,
        "lastError":null,"lastRefusal":null,"configuredVoters":["n1","n2","n3"],
        "backup":{"name":"restreplicas-20261221T000004Z-7.48190.db","at":"2026-12-21T00:00:04Z","checkedAt":null,
                  "restorableUntil":"2026-12-21T18:26:10Z"},
        "cluster":"295451385bcb49349a34d81c09f30dc6",
        "handedOver":null,"findings":[],"space":{"freeBytes":80619077632,"totalBytes":107374182400},"version":"1.0.0","warnings":[]
        """;

    public static readonly string Json = $$"""
        {"cluster":"295451385bcb49349a34d81c09f30dc6","node":"n2","leader":"n1","leaderUrl":"http://127.0.0.1:8081","term":7,
         "voters":3,"quorum":true,"tolerates":1,
         "nodes":[
          {"name":"n1","reachable":true,"voter":true,"lagEntries":0,"lagMs":12.5,"role":"leader","serving":true,
           "disk":"3625ba3b81594476931a68921fe79210","publicUrl":"http://127.0.0.1:8081","peerUrl":"http://127.0.0.1:9081",
           "lease":"held",{{SameOnAllNodes}},"reach":{"reached":["n2","n3"],"blocked":[]},
           "pushes":[{"follower":"n2","retries":0,"circuitBreaks":0,"failing":false},
                     {"follower":"n3","retries":0,"circuitBreaks":0,"failing":false}]},
          {"name":"n2","reachable":true,"voter":true,"lagEntries":0,"lagMs":112.4,"role":"follower","serving":false,
           "disk":"246fa3bd9a1a4cc5a4d5f4a1b8d60420","publicUrl":"http://127.0.0.1:8082","peerUrl":"http://127.0.0.1:9082",
           "lease":"none",{{SameOnAllNodes}},"reach":{"reached":["n1","n3"],"blocked":[]} },
          {"name":"n3","reachable":true,"voter":true,"lagEntries":0,"lagMs":113.1,"role":"follower","serving":false,
           "disk":"fece8be5b0324e03abcfae0cd913d0b1","publicUrl":"http://127.0.0.1:8083","peerUrl":"http://127.0.0.1:9083",
           "lease":"none",{{SameOnAllNodes}},"reach":{"reached":["n1","n2"],"blocked":[]} }],
         "name":"restreplicas","level":8,"nextLevel":null,"checks":[{{string.Join(',', Check.All.Select(AsPassed))}}]}
        """;

    private static string AsPassed(Check check) => $$"""{"name":"{{check.Name}}","state":"ok","detail":"{{check.Holds}}","nodes":[]}""";
}

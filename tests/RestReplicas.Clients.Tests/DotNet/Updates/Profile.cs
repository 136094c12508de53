namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary>A type with each kind of initial value.</summary>
internal sealed class Profile
{
    public string Name { get; set; } = "";

    public string? Plan { get; set; } = "free";

    public string? Bio { get; set; }

    public int Credits { get; set; } = 100;

    public long Logins { get; set; }

    public decimal? Rank { get; set; }

    public DateTimeOffset? SeenAt { get; set; }

    public List<string> Tags { get; set; } = ["new"];

    public List<string?>? Notes { get; set; }

    public List<int> Scores { get; set; } = [];

    public List<Purchase> Lines { get; set; } = [new() { Sku = "a" }];

    public Purchase Favorite { get; set; } = new() { Sku = "tea", Count = 7 };

    public Dictionary<string, int> Votes { get; set; } = new() { ["a"] = 5 };

    public Dictionary<string, int>? Stock { get; set; }
}

internal sealed class Purchase
{
    public string? Sku { get; set; }

    public int Count { get; set; } = 1;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Profile))]
internal sealed partial class ProfileJson : JsonSerializerContext;

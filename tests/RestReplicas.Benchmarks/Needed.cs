namespace RestReplicas.Benchmarks;

/// <summary>Programs that this machine must have.</summary>
internal static class Needed
{
    private const string PostgresVersions = "/usr/lib/postgresql";

    public static string Redis => Find("redis-server", "redis-server");

    public static string Etcd => Find("etcd", "etcd-server", " Its own service need not run. Or leave it out: --without-etcd.");

    public static string Wrk => Find("wrk", "wrk");

    public static string H2Load => Find("h2load", "nghttp2-client", " Or leave etcd out: --without-etcd.");

    public static string Mongo => Needs.Find("mongod") ?? throw new Refusal(
        "mongod is not on the PATH. Debian has no package of it, but conda-forge has: "
        + "micromamba create -p ~/mongodb -c conda-forge mongodb mongo-tools, and then PATH=$PATH:~/mongodb/bin.");

    public static string NodeWithMongoDriver => Directory.Exists(Path.Combine(Programs.Repository, "tests", "node_modules", "mongodb"))
        ? Find("node", "nodejs")
        : throw new Refusal("MongoDB's driver for Node.js is not installed. In the folder tests: npm ci.");

    /// <summary>The folder of the newest version's programs, which are not on the PATH.</summary>
    public static string Postgres =>
        Directory.Exists(PostgresVersions)
            && Directory.GetDirectories(PostgresVersions).Select(version => Path.Combine(version, "bin")).Where(bin => File.Exists(Path.Combine(bin, "postgres"))).Max() is { } newest
            ? newest
            : throw Missing("PostgreSQL", "postgresql", " Its own service need not run. Or leave it out: --without-postgresql.");

    public static void MongoTools() => _ = Needs.Find("mongoexport") ?? throw new Refusal(
        "MongoDB's tools are not on the PATH: micromamba install -p ~/mongodb -c conda-forge mongo-tools.");

    private static string Find(string program, string package, string advice = "") => Needs.Find(program) ?? throw Missing(program, package, advice);

    private static Refusal Missing(string program, string package, string advice) =>
        new($"{program} is not installed. On Debian: apt-get install {package}.{advice}");
}

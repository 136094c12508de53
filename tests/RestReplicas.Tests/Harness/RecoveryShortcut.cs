using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Restore;

namespace RestReplicas.Tests.Harness;

/// <summary>The storage's part of <c>recover</c>, without the planner.</summary>
internal static class RecoveryShortcut
{
    extension(DataDirectory)
    {
        /// <param name="from">A backup; null to recover the data in the directory.</param>
        /// <param name="force">Whether damaged documents are taken.</param>
        public static RecoveryResult Recover(
            string path,
            string? from,
            string clusterName,
            NodeName name,
            Action<IReadOnlyList<Voter>> approve,
            bool force,
            IEnumerable<IReadOnlyList<Entry>>? log = null)
        {
            using var directory = from is null ? DataDirectory.Recovery.OfDisk(path) : DataDirectory.Recovery.IntoEmpty(path);
            directory.Begin();
            var options = new RecoveryOptions(clusterName, name) { Approve = approve, AcceptsDamage = force };
            return directory.Run(from ?? directory.Database!, options, log?.SelectMany(entries => entries) ?? [], origin: _ => null);
        }
    }
}

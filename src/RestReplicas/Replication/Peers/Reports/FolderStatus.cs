namespace RestReplicas.Replication.Peers.Reports;

/// <summary>
/// The revision of a node's folder from <c>cluster init</c>, and fingerprints of what the node uses. Each fingerprint is an HMAC with the
/// cluster's secret, so a reader of the status cannot test guesses of a password against it.
/// </summary>
/// <param name="Revision">Null if the folder has none. A revision with other settings counts only after a restart.</param>
/// <param name="Secret">The fingerprint of the cluster's secret. If it differs, all others do.</param>
/// <param name="Keys">The fingerprint of the keys file without the revoked keys, and of <c>monitor.key</c>.</param>
/// <param name="Settings">The fingerprint of the settings file with which the node has started.</param>
/// <param name="BackupLocation">The fingerprint of the backup location, with its credentials.</param>
/// <param name="BackupKey">The fingerprint of the backups' encryption key.</param>
/// <param name="Certificates">The fingerprint of the node's certificates, and of the authority.</param>
public sealed record FolderStatus(
    long? Revision, string Secret, string Keys, string Settings, string BackupLocation, string BackupKey, string Certificates);

using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>Work on the database that no client waits for. Only the thread that has the write connection calls a job.</summary>
internal interface IMaintenanceJob
{
    StorageWork Work { get; }

    /// <summary>Whether there is something to do. It is asked before every wait, and does not read the file.</summary>
    bool IsDue { get; }

    /// <summary>Does a part of the work, in a transaction that is short, because votes and clients' writes may be waiting.</summary>
    TransactionResult Step();
}

/// <summary>Runs the jobs between commits. A job that finds no space pauses, and does not stop the log or the other jobs.</summary>
internal sealed class Maintenance(SpaceMonitor disk, FlowControl flow, DamageLatch damage, params IMaintenanceJob[] jobs)
{
    public bool IsDue => Array.Exists(jobs, MayRun);

    /// <summary>Does one step of each job that is due.</summary>
    public void Step()
    {
        if (!IsDue)
        {
            return;
        }

        var started = Stopwatch.GetTimestamp();
        foreach (var job in jobs)
        {
            if (MayRun(job))
            {
                Step(job);
            }
        }

        flow.ChargeMaintenance(Stopwatch.GetElapsedTime(started));
    }

    /// <summary>
    /// Whether a job may run now. Only repairs ignore the budget, and run on a damaged state. The log of a damaged state is not trimmed,
    /// because a restart needs the log if only a read has failed.
    /// </summary>
    private bool MayRun(IMaintenanceJob job) =>
        job.IsDue && disk.MayRun(job.Work) && (job.Work == StorageWork.Repair || (flow.AdmitsMaintenance && !damage.IsDamaged));

    private void Step(IMaintenanceJob job)
    {
        var result = job.Step();
        disk.RecordAttempt(job.Work, foundSpace: result is not TransactionResult.NoSpace);
        if (result is TransactionResult.Damaged damaged)
        {
            damage.Report(damaged.Damage);
        }
    }
}

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Decides which writes the disks' budget admits (PROTOCOL.md, Slow disks). A write is charged only when it is applied. So while a kind is
/// short of budget, its writes go in portions, each after the one before is applied. Owned by the loop.
/// </summary>
internal sealed class WriteAdmission
{
    /// <summary>
    /// The size of a portion in pages. A portion takes about a quarter of a second of the budget of a cloud's standard disk. It has at
    /// least one write.
    /// </summary>
    private const int PortionPages = 256;

    /// <summary>The time for which a kind counts as short of budget after it was held.</summary>
    private static readonly TimeSpan Shortage = TimeSpan.FromSeconds(1);

    private readonly Account[] _accounts = [new(IoWork.SmallWrites), new(IoWork.LargeWrites), new(IoWork.BackgroundWrites)];
    private IoWork _held;
    private IoWork _short;

    /// <summary>Must be called before each proposal is put together.</summary>
    public void Update(ReplicaView view, TimeSpan now)
    {
        _held = view.HeldWork;
        _short = IoWork.None;
        foreach (var account in _accounts)
        {
            account.ShortUntil = _held.HasFlag(account.Kind) ? now + Shortage : account.ShortUntil;
            _short |= now < account.ShortUntil ? account.Kind : IoWork.None;
            while (account.Unapplied.TryPeek(out var oldest) && HasEnded(oldest.Write, view))
            {
                account.UnappliedPages -= account.Unapplied.Dequeue().Pages;
            }
        }
    }

    /// <summary>Whether a write of one of these kinds would be admitted.</summary>
    public bool AdmitsAny(IoWork kinds) => Array.Exists(_accounts, account => kinds.HasFlag(account.Kind) && Admits(account));

    /// <summary>Tries to admit a write. An admitted write must be part of the next proposal.</summary>
    public bool TryAdmit(PendingWrite write)
    {
        if (_short == IoWork.None)
        {
            return true;
        }

        var (kind, pages) = write.Weight;
        var account = Array.Find(_accounts, account => account.Kind == kind)!;
        if (!Admits(account))
        {
            return false;
        }

        account.Unapplied.Enqueue((write, pages));
        account.UnappliedPages += pages;
        return true;
    }

    private static bool HasEnded(PendingWrite write, ReplicaView view) =>
        write.Position is not { } position || position.Index <= view.Applied || position.Term != view.Term;

    private bool Admits(Account account) =>
        !_held.HasFlag(account.Kind) && (!_short.HasFlag(account.Kind) || account.UnappliedPages < PortionPages);

    private sealed class Account(IoWork kind)
    {
        public IoWork Kind => kind;

        public Queue<(PendingWrite Write, int Pages)> Unapplied { get; } = new();

        public long UnappliedPages { get; set; }

        public TimeSpan ShortUntil { get; set; }
    }
}

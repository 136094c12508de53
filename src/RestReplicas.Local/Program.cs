using RestReplicas.Local;
using RestReplicas.Local.LocalCluster;
using RestReplicas.Operations.Deployment;

return args switch
{
    [LocalReplica.Argument] => ReplicaProgram.Run(),
    [MachineSession.Argument] => await MachineSession.Run(),
    ["serve", "key" or "backups" or "recover" or "open", ..] => ToolCommand.Run(args[1..]), // as in a container that begins with 'serve'
    ["serve", ..] => ToolCommand.Serve(args),
    _ => ToolCommand.Run(args),
};

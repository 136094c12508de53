using RestReplicas.Local;
using RestReplicas.Local.LocalCluster;

return args switch
{
    [LocalReplica.Argument] => ServerCommand.RunLocalReplica(),
    [ServerCommand.Serve, ..] => ServerCommand.Run(args),
    _ => ToolCommand.Run(args),
};

#!/usr/bin/env bash
# TIER Extended
# LIMIT 1800
source tests/e2e/lib.bash
# The tests of full disks on XFS, the default of RHEL and Amazon Linux. Otherwise they run on tmpfs and ext4.
# Add each new test that uses SmallDisk or Disk. ExportFileTests is left out: it creates empty files on a full disk, which XFS refuses.
# So is WalWriteBufferTests, which needs an exact amount of free space.

# Mounting loads the kernel's module, so /proc/filesystems may not list XFS before.
mounts_xfs() {
    truncate --size 300M /tmp/image && mkfs.xfs -q /tmp/image && mkdir /tmp/mounted || return 1
    mount -t xfs -o loop /tmp/image /tmp/mounted && umount /tmp/mounted
}

if ! mounts_xfs; then
    step "skipped: it needs a kernel with XFS and loop devices, and the package xfsprogs"
    exit
fi

# passes PROJECT FILTER...: with the network outside, as in release-tier.sh.
passes() {
    dotnet build "tests/$1" --configuration Release --nologo --verbosity quiet
    tests_pass dotnet "tests/$1/bin/Release/net11.0/$1.dll" "${@:2}"
}

export RESTREPLICAS_TEST_FILE_SYSTEM=xfs
unset "${patience[@]%=*}" # the tests set their own timing

step "Storage, the API and backups on a full disk"
passes RestReplicas.Tests -class '*.SpaceTests' -class '*.OutOfSpaceTests' -class '*.FilePreallocationTests' -class '*.XfsTests' \
    -class '*.StorageFullTests' -class '*.DirectoryStoreTests'
passes RestReplicas.Tests -method '*.Adding_a_backup_to_a_full_disk*'

step "A cluster under random faults, with a disk for each node"
passes RestReplicas.Cluster.Tests -class '*.CampaignTests'

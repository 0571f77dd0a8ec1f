#!/bin/sh
# Boots systemd as process 1 of new namespaces, on a copy-on-write view of this machine. Only the journal starts.
# $1 is an empty directory. $2 is a directory that appears at /files.
set -eu
mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir upper scratch root
# Whiteouts hide the machine's nodes and journal. Removing them in the view would fail while a program writes there.
mkdir -m 755 upper/var upper/var/lib upper/var/log
for directory in var/lib/potoroo var/log/journal; do mknod upper/$directory c 0 0; done
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=scratch root
cd root

mount -t proc proc proc
# Kernel settings belong to the real machine.
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
for directory in dev run tmp opt usr/local/bin etc/systemd/system; do mount -t tmpfs -o mode=755 tmpfs $directory; done
chmod 1777 tmp
mkdir -m 1777 dev/shm
mkdir dev/pts
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/ptmx dev
mkdir -p files
mount --bind "$2" files
mkdir -p old
pivot_root . old
umount -l /old
cd /
# As on a real machine. Otherwise a service's credentials are mounted where it cannot see them.
mount --make-rshared /

# The machine's accounts, services and Node.js must not take part.
sed -i '/^potoroo/d' etc/passwd etc/shadow etc/group etc/gshadow
rm -rf etc/potoroo usr/bin/node usr/bin/npm
echo 0123456789abcdef0123456789abcdef > etc/machine-id
echo "127.0.0.1 localhost $(uname -n)" > files/hosts
cp --remove-destination files/hosts etc/hosts
units=etc/systemd/system
cp lib/systemd/system/systemd-journald.service lib/systemd/system/systemd-journald.socket $units
for target in sysinit basic network-online; do echo '[Unit]' > $units/$target.target; done
printf '[Unit]\nWants=systemd-journald.service\n' > $units/multi-user.target

exec env -i container=test SYSTEMD_UNIT_PATH=/$units /lib/systemd/systemd --unit=multi-user.target

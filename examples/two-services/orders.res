resource orders {
    device /dev/drbd1;
    disk /dev/sdc;
    meta-disk internal;
    net { protocol C; }

    # When the servers lose each other, writes wait until Pacemaker has ruled out a takeover with old data.
    # For DRBD 9, move this line to net, and use the scripts whose names end in .9.sh.
    disk { fencing resource-and-stonith; }
    handlers {
        fence-peer "/usr/lib/drbd/crm-fence-peer.sh";
        unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";
    }

    on left { address 198.51.100.11:7789; }
    on right { address 198.51.100.12:7789; }
}

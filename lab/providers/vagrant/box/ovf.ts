import { element, xmlOf } from '../../../util/xml/element.ts';

/**
 * The machine that VirtualBox imports from a box. Vagrant then sets its memory and processors, and adds NICs.
 */
export interface OvfMachine {
  /** Letters, digits and hyphens. */
  name: string;
  /** File name of the stream-optimized VMDK, in the same folder as the descriptor. */
  disk: string;
  diskBytes: number;
  memoryMib: number;
}

/** Kinds of virtual hardware: CIM_ResourceAllocationSettingData.ResourceType (DMTF DSP1041). */
const kinds = { processor: 3, memory: 4, nic: 10, disk: 17, otherStorage: 20 } as const;

/**
 * An OVF 1.0 descriptor (DMTF DSP0243) as VirtualBox imports it: one processor, an AHCI controller with the
 * disk, a NIC on NAT. The schema requires the properties of each item in alphabetical order.
 */
export function ovfDescriptor({ name, disk, diskBytes, memoryMib }: OvfMachine): string {
  const item = (caption: string, properties: Readonly<Record<string, string | number>>): string => {
    const children = Object.entries<string | number>({
      ...properties,
      Caption: caption,
      ElementName: caption,
    })
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, value]) => ({ ...element(`rasd:${key}`, {}), text: String(value) }));
    return xmlOf(element('Item', {}, ...children), '      ').trimEnd();
  };
  const items = [
    item('1 virtual CPU', {
      Description: 'Number of virtual CPUs',
      InstanceID: 1,
      ResourceType: kinds.processor,
      VirtualQuantity: 1,
    }),
    item(`${memoryMib} MB of memory`, {
      AllocationUnits: 'MegaBytes',
      Description: 'Memory Size',
      InstanceID: 2,
      ResourceType: kinds.memory,
      VirtualQuantity: memoryMib,
    }),
    item('sataController0', {
      Address: 0,
      Description: 'SATA Controller',
      InstanceID: 3,
      ResourceSubType: 'AHCI',
      ResourceType: kinds.otherStorage,
    }),
    item('disk1', {
      AddressOnParent: 0,
      Description: 'Disk Image',
      HostResource: '/disk/vmdisk1',
      InstanceID: 4,
      Parent: 3,
      ResourceType: kinds.disk,
    }),
    item("Ethernet adapter on 'NAT'", {
      AutomaticAllocation: 'true',
      Connection: 'NAT',
      InstanceID: 5,
      ResourceSubType: 'E1000',
      ResourceType: kinds.nic,
    }),
  ];
  return `<?xml version="1.0" encoding="UTF-8"?>
<Envelope ovf:version="1.0" xml:lang="en-US"
          xmlns="http://schemas.dmtf.org/ovf/envelope/1"
          xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1"
          xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData"
          xmlns:vssd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_VirtualSystemSettingData"
          xmlns:vbox="http://www.virtualbox.org/ovf/machine">
  <References>
    <File ovf:id="file1" ovf:href="${disk}"/>
  </References>
  <DiskSection>
    <Info>Disks</Info>
    <Disk ovf:diskId="vmdisk1" ovf:fileRef="file1" ovf:capacity="${diskBytes}" ovf:format="http://www.vmware.com/interfaces/specifications/vmdk.html#streamOptimized"/>
  </DiskSection>
  <NetworkSection>
    <Info>Networks</Info>
    <Network ovf:name="NAT">
      <Description>The network that Vagrant reaches the machine over</Description>
    </Network>
  </NetworkSection>
  <VirtualSystem ovf:id="${name}">
    <Info>A machine of a lab</Info>
    <OperatingSystemSection ovf:id="96">
      <Info>Guest operating system</Info>
      <Description>Debian_64</Description>
      <vbox:OSType ovf:required="false">Debian_64</vbox:OSType>
    </OperatingSystemSection>
    <VirtualHardwareSection>
      <Info>Virtual hardware</Info>
      <System>
        <vssd:ElementName>Virtual Hardware Family</vssd:ElementName>
        <vssd:InstanceID>0</vssd:InstanceID>
        <vssd:VirtualSystemIdentifier>${name}</vssd:VirtualSystemIdentifier>
        <vssd:VirtualSystemType>virtualbox-2.2</vssd:VirtualSystemType>
      </System>
${items.join('\n')}
    </VirtualHardwareSection>
  </VirtualSystem>
</Envelope>
`;
}

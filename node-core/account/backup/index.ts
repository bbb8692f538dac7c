export { backupNames, verifyWholeBackup } from './chain.ts'
export { disks } from './places.ts'

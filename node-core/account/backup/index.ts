export { verifyBackup } from './chain.ts'
export { disks } from './places.ts'

export { verifyBackup } from './chain.ts'

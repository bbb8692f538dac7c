import { projects } from '../../../node-core/contract/api/library/projects.ts'
import { useItems } from '../api.ts'

export const useProjects = () => useItems(projects['projects.list'], { fresh: true })

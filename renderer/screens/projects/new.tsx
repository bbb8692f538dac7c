import { useLocation } from 'wouter'
import NewProject from '../../components/projects/new-project.tsx'
import Library from '../library/library.tsx'

/** Where Ctrl K leads, because the sidebar offers a new project only once projects apply. */
export default function NewProjectScreen() {
  const [, go] = useLocation()
  return (
    <>
      <Library />
      <NewProject created={(id) => go(`/projects/${id}`, { replace: true })} close={() => go('/', { replace: true })} />
    </>
  )
}

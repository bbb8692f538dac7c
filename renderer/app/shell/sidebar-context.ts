import { createContext, use } from 'react'
import { useMedia } from '../../components/hooks/use-media.ts'
import { usePreference } from '../preferences-context.tsx'

/** Where the sidebar has no room for the library's list, which is then a page of its own. The style sheets repeat it. */
export const narrowWindow = '(max-width: 60rem)'

/** The sidebar's scrolling part, once it is there. */
export const SidebarScroller = createContext<HTMLElement | null>(null)

/** Where a screen puts its list. Without room in the sidebar, the list is a page of its own. */
export function useSidebar(): { hasRoom: boolean; element: HTMLElement | null } {
  const [{ sidebarFolded }] = usePreference()
  const hasRoom = !useMedia(narrowWindow) && !sidebarFolded
  return { hasRoom, element: hasRoom ? use(SidebarScroller) : null }
}

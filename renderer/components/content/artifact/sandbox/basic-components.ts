/** Plain stand-ins for the shadcn/ui components that models import most. `needs.ts` lists their modules. */
import { type ComponentType, createElement } from 'react'

export const field = 'w-full rounded-md border bg-transparent px-3 py-2 text-sm'
const variants: Record<string, string> = {
  default: 'bg-gray-900 text-white',
  secondary: 'bg-gray-100 text-gray-900',
  destructive: 'bg-red-600 text-white',
  outline: 'border bg-white',
  ghost: '',
  link: 'underline',
}

interface Props {
  className?: string
  variant?: string
  size?: string
  asChild?: boolean
}

/** The page's own background replaces that of the variant. */
export const styled =
  (tag: string, classes: string, hasVariants = false): ComponentType<Props> =>
  ({ className = '', variant = 'default', size: _size, asChild: _asChild, ...props }) => {
    const look = hasVariants ? (variants[variant] ?? '') : ''
    const shown = /(?:^| )bg-/.test(className) ? look.replace(/bg-\S+/, '') : look
    return createElement(tag, { ...props, className: `${classes} ${shown} ${className}` })
  }

export const basicComponents = {
  Alert: styled('div', 'rounded-lg border p-4 text-sm'),
  AlertTitle: styled('h5', 'mb-1 font-medium'),
  AlertDescription: styled('div', ''),
  Avatar: styled('span', 'inline-flex h-10 w-10 shrink-0 overflow-hidden rounded-full'),
  AvatarFallback: styled('span', 'flex h-full w-full items-center justify-center bg-gray-100 text-gray-900'),
  Badge: styled('span', 'inline-flex items-center rounded-full px-2.5 py-0.5 text-xs font-semibold', true),
  Button: styled(
    'button',
    'inline-flex items-center justify-center gap-2 rounded-md px-4 py-2 text-sm font-medium disabled:opacity-50',
    true,
  ),
  Card: styled('div', 'rounded-xl border shadow-sm'),
  CardHeader: styled('div', 'flex flex-col gap-1.5 p-6 pb-0'),
  CardTitle: styled('h3', 'text-lg font-semibold'),
  CardDescription: styled('p', 'text-sm text-gray-600'),
  CardContent: styled('div', 'p-6'),
  CardFooter: styled('div', 'flex items-center p-6 pt-0'),
  Input: styled('input', field),
  Label: styled('label', 'text-sm font-medium'),
  ScrollArea: styled('div', 'overflow-auto'),
  Separator: styled('hr', ''),
  Skeleton: styled('div', 'rounded-md bg-gray-100'),
  Table: styled('table', 'w-full text-left text-sm'),
  TableHeader: styled('thead', ''),
  TableBody: styled('tbody', ''),
  TableFooter: styled('tfoot', 'font-medium'),
  TableRow: styled('tr', 'border-b'),
  TableHead: styled('th', 'p-2 font-medium text-gray-600'),
  TableCell: styled('td', 'p-2'),
  TableCaption: styled('caption', 'text-gray-600'),
  Textarea: styled('textarea', field),
}

"""Modal dialogs: lists, forms, pages and progress bars."""

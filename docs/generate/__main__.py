from docs.generate import (
    bugs,
    figures,
    forgeries,
    moving,
    pictures,
    python_files,
    reference,
    slide_indexes,
    syllabus,
    vocabulary,
)

syllabus.main()
reference.main()
python_files.main()
slide_indexes.main()
vocabulary.main()
pictures.main()
moving.main()
figures.main()
bugs.main()
forgeries.main()

from docs.generate import bugs, forgeries, moving, pictures, reference, vocabulary

reference.main()
vocabulary.main()
pictures.main()
moving.main()
bugs.main()
forgeries.main()
